import { countedStrict } from './counted-assert.ts'

// A user's file gets this module for `node:assert/strict`; see `importUserFile`.
// oxlint-disable-next-line import/no-default-export -- It has the exports of Node's module.
export default countedStrict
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
} = countedStrict
