import { iniParser } from '../../discovery/server-config/formats.ts'
import type { Dialect } from '../../discovery/server-config/settings.ts'
import { sentSettings } from './clients.ts'

/** For MySQL and MariaDB. */
export const MYSQLD: Dialect = {
  files: /\.cnf$/,
  paths: /^\/(etc\/(my\.cnf|mysql\/|percona)|(opt\/)?bitnami\/)/,
  parse: iniParser(/^((mysqld|mariadbd?)(-[\d.]+)?|(client-)?server|galera)$/i),
  programs: /^(mysqld?|mariadbd?|(mysql|community|percona)-server|percona(-xtradb-cluster)?)$/,
  flagVariables: /^(MYSQL|MARIADB)_EXTRA_FLAGS$/,
  statements: sentSettings,
  ignoredPrefix: /^loose[-_]/i,
  repeatable: /^plugin\.load\.add$/,
}
