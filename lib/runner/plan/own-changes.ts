import type { CustomFault } from '../../base/model/custom-fault.ts'
import type { ChangingCall } from '../../base/model/database-facts.ts'
import { resourceOf } from '../../cluster/kube/resource-of.ts'
import { isRecord } from '../../base/std/fields.ts'
import { jobsOf } from '../../base/model/job.ts'
import type { ScenarioInfo } from '../../base/model/scenario.ts'

const CODE_NOTE =
  "runs its own functions on the run's deployment; proof: its own; undo: its heal(), or after a crash the deployment's removal"

/** A custom fault's rollouts, new objects and code, as `zonefall plan` lists them. */
export function ownHits({
  name: fault,
  rollouts = [],
  creates = [],
  isCode,
}: CustomFault): { kind: string; name: string; note: string }[] {
  return [
    ...rollouts.map(({ kind, name, patch }) => {
      // The values may be passwords.
      const fields = pathsIn(patch.spec, 'spec')
      return {
        kind,
        name,
        note: `sets ${fields.join(', ')}; proof: its rollout ends; undo: rolls it back`,
      }
    }),
    ...creates.map(({ kind, metadata: { name } }) => ({
      kind,
      name,
      note: "creates it; proof: the scenario's own; undo: deletes it",
    })),
    ...(isCode ? [{ kind: 'code', name: fault, note: CODE_NOTE }] : []),
  ]
}

/** The calls for a custom fault's rollouts and new objects. */
export function ownCalls(
  { rollouts = [], creates = [] }: CustomFault,
  namespace: string,
): ChangingCall[] {
  const call = (verb: string, kind: string, name: string): ChangingCall => [
    'kubernetes',
    `${verb} ${resourceOf(kind)}`,
    [`${namespace}/${name}`],
  ]
  return [
    ...rollouts.map(({ kind, name }) => call('patch', kind, name)),
    ...creates.flatMap(({ kind, metadata: { name } }) => [
      call('create', kind, name),
      call('delete', kind, name),
      ...(kind === 'NetworkPolicy' ? [call('patch', kind, 'zonefall-*isolation')] : []),
    ]),
  ]
}

/** The Jobs that the scenarios of a namespace may run. */
export function plannedJobs(place: {
  readonly namespace: string
  readonly running: readonly ScenarioInfo[]
}): { kind: string; name: string; namespace: string; note: string }[] {
  return jobsOf(place.running).map(({ kind, metadata: { name }, spec }) => {
    const images = spec.template.spec.containers.map(({ image }) => image).join(', ')
    const note = `It exists only while a scenario runs it, with ${images}.`
    return { kind, name, namespace: place.namespace, note }
  })
}

function pathsIn(value: unknown, path: string): string[] {
  if (!isRecord(value)) return [path]
  return Object.entries(value).flatMap(([key, inner]) => pathsIn(inner, `${path}.${key}`))
}
