import { countedAssert } from './counted-assert.ts'

// A user's file gets this module for `node:assert`; see `importUserFile`.
// oxlint-disable-next-line import/no-default-export -- It has the exports of Node's module.
export default countedAssert
export const {
  Assert,
  AssertionError,
  deepEqual,
  deepStrictEqual,
  doesNotMatch,
  doesNotReject,
  doesNotThrow,
  equal,
  fail,
  ifError,
  match,
  notDeepEqual,
  notDeepStrictEqual,
  notEqual,
  notStrictEqual,
  ok,
  partialDeepStrictEqual,
  rejects,
  strict,
  strictEqual,
  throws,
} = countedAssert
