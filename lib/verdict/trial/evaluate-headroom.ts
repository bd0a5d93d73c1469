import type { Checked } from '../checkers/limits.ts'
import { checkHeadroom, headroomIn } from '../headroom/goal.ts'
import type { Doubt, Problem } from './findings.ts'
import type { TrialRecord } from './record.ts'

/** The goal `headroom`, in the trial that makes the search. */
export function evaluateHeadroom({ plan, clients }: TrialRecord): {
  wrong: Problem[]
  unknown: Doubt[]
  found: Checked[]
} {
  if (plan.headroom === undefined) return { wrong: [], unknown: [], found: [] }
  const headroom = clients.load && headroomIn(clients.load)
  const found = checkHeadroom(headroom, plan.headroom, 'the trial did not get to its search')
  const { verdict, text } = found
  return {
    wrong: verdict === 'false' ? [{ kind: 'too-little-headroom', text }] : [],
    unknown: verdict === 'unknown' ? [{ kind: 'headroom-unknown', text }] : [],
    found: [found],
  }
}
