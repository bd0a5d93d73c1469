import type { FilledRows } from '../../base/model/fill.ts'

/** No goal `rpo` allows the loss of a filled row, because every replica had it before the fault. */
export function judgeFilledRows({ count, checked, lost, problem }: FilledRows): {
  wrong: string[]
  unknown: string[]
  summary: string
} {
  const [all, read] = [count, checked].map((rows) => rows.toLocaleString('en-US'))
  const rows =
    checked === count ? `the ${all} filled rows` : `a sample of ${read} of the ${all} filled rows`
  const loss = `Of ${rows}, ${lost.toLocaleString('en-US')} ${lost === 1 ? 'was' : 'were'} lost or changed.`
  return {
    wrong: lost > 0 ? [loss] : [],
    unknown:
      problem === undefined
        ? []
        : [`Not all filled rows could be looked for: ${problem.replace(/\.$/, '')}.`],
    summary:
      checked === count
        ? `All ${all} filled rows were still there.`
        : `Only ${rows} was checked, and none of those was lost.`,
  }
}
