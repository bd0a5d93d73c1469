import type { CheckedMySql } from './expectations.ts'

/** Rows of the tutorial's table that the primary acknowledged. */
export class Messages<MySql extends CheckedMySql = CheckedMySql> {
  readonly mysql: MySql
  readonly texts: readonly string[]

  constructor(mysql: MySql, texts: readonly string[]) {
    this.mysql = mysql
    this.texts = texts
  }
}
