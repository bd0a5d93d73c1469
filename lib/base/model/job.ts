import { z } from 'zod'
import { createdSchema } from './custom-fault.ts'

const containerSchema = z.looseObject({
  name: z.string().min(1),
  image: z.string().min(1),
  env: z.array(z.looseObject({ name: z.string() })).exactOptional(),
})

const podSchema = z.looseObject({
  containers: z.array(containerSchema).min(1),
  nodeSelector: z.record(z.string(), z.string()).exactOptional(),
})

/** A Job that a scenario may run. It is plain data, so that plans and runs' folders can hold it. */
export const scenarioJobSchema = createdSchema.extend({
  apiVersion: z.literal('batch/v1'),
  kind: z.literal('Job'),
  spec: z.looseObject({ template: z.looseObject({ spec: podSchema }) }),
})
export type ScenarioJob = z.infer<typeof scenarioJobSchema>

/** The Jobs that these scenarios declare, each once. */
export function jobsOf(
  scenarios: readonly { readonly options: { readonly jobs?: readonly ScenarioJob[] } }[],
): ScenarioJob[] {
  const all = scenarios.flatMap(({ options }) => options.jobs ?? [])
  return [...new Map(all.map((job) => [JSON.stringify(job), job])).values()]
}
