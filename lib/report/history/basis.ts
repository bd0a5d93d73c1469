import { dirname, join } from 'node:path'
import { z } from 'zod'
import { outageMethodOf } from '../../base/model/freeze.ts'
import { minorVersion } from '../../base/model/kubernetes-version.ts'
import { runOptionsSchema } from '../../base/model/run-options.ts'
import { setupOfId } from '../../base/model/run-time.ts'
import type { RunSummary } from '../../base/model/summary.ts'
import { hadShortTimers } from '../../base/model/target.ts'
import { otherRunOf } from '../parts.ts'
import { readStoredJson } from '../stored-data.ts'

/** The circumstances in which one database was tested. `changes.ts` says which figures each of them affects. */
export const basisSchema = z.object({
  /** `lab`, or the kind and the context of a cluster. */
  target: z.string(),
  /** The running database as `NAMESPACE/NAME`, or `DEPLOYED`. Absent if that is not known. */
  database: z.string().exactOptional(),
  /** The defect that was planted. */
  defect: z.string().exactOptional(),
  /** The minor version that ran, such as `1.34`. Absent if that is not known. */
  kubernetes: z.string().exactOptional(),
  /** How a zone was taken away, such as `a freeze`. Absent without an outage, and before 0.9.0. */
  outage: z.string().exactOptional(),
  hasShortTimers: z.literal(true).exactOptional(),
  isUnkind: z.literal(true).exactOptional(),
  holdMs: z.number().exactOptional(),
  /** The stated operations a second. */
  rate: z.number().exactOptional(),
  /** The bytes that filled it. */
  size: z.number().exactOptional(),
  /** Set if the scenario searched for headroom. */
  hasSearch: z.literal(true).exactOptional(),
})
export type Basis = z.infer<typeof basisSchema>

/** Gives the basis of a run's scenario, by its id. */
export type Bases = (id: string) => Basis

export const DEPLOYED = 'one that the run deployed'

const optionsSchema = runOptionsSchema
  .pick({ timers: true, unkind: true, holdMs: true, rates: true, sizes: true, searches: true })
  .extend({ existing: z.record(z.string(), z.object({ name: z.string() })).exactOptional() })
type Options = z.infer<typeof optionsSchema>

export function basesOf({ target, sabotage, results }: RunSummary, options: Options = {}): Bases {
  const minor = minorVersion(target.kubernetesVersion)
  return (id) => {
    const setup = setupOfId(id)
    const [rate, size] = [options.rates?.[setup], options.sizes?.[setup]]
    const outage = outageMethodOf(results.find((result) => result.id === id))
    return {
      target: target.kind === 'lab' ? 'lab' : `${target.kind} ${target.context}`,
      database: options.existing?.[setup]?.name ?? DEPLOYED,
      ...(sabotage !== undefined && { defect: sabotage }),
      ...(!Number.isNaN(minor) && { kubernetes: `1.${minor}` }),
      ...(outage !== undefined && { outage }),
      ...(hadShortTimers(target, options) && { hasShortTimers: true }),
      ...(options.unkind && { isUnkind: true }),
      ...(options.holdMs !== undefined && { holdMs: options.holdMs }),
      ...(rate !== undefined && { rate }),
      ...(size !== undefined && { size }),
      ...(options.searches?.includes(id) && { hasSearch: true }),
    }
  }
}

/** The bases of the run in a folder. In a merged report, each result has that of its own run. */
export async function readBasis(dir: string, summary: RunSummary): Promise<Bases> {
  const own = await readOptions(dir)
  const ofParts = new Map<string | undefined, Options | undefined>()
  for (const { runId } of summary.parts ?? [])
    ofParts.set(runId, await readOptions(join(dirname(dir), runId)))
  return (id) => basesOf(summary, ofParts.get(otherRunOf(summary, id)?.runId) ?? own)(id)
}

/** A merged report has no options, and neither has an answer that needed no run. */
async function readOptions(dir: string): Promise<Options | undefined> {
  const run = await readStoredJson(join(dir, 'run.json'), z.object({ options: optionsSchema }))
  return run?.options
}
