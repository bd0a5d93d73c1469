import type { GateFlags } from '../gate.ts'
import { surveyOf } from './of-repository.ts'
import { exitCodeOf } from './results.ts'

export type Files = Record<string, unknown>
export const CLEAR = 'no-risk-found 0'
export const UNREAD = 'cant-tell 3'
export const AT_RISK = 'at-risk 1'

/** The results, and the exit code of a gate, by default the strictest. */
export async function answerOf(
  files: Files,
  gate: GateFlags = { failOn: 'medium', failOnUnread: true },
): Promise<string> {
  const survey = await surveyOf(files)
  const results = survey.databases.map(({ result }) => result).toSorted()
  return [...results, exitCodeOf(survey, gate)].join(' ')
}

export function configMap(name: string, data: object): object {
  return { apiVersion: 'v1', kind: 'ConfigMap', metadata: { name }, data }
}
