import { z } from 'zod'

/** What helps an author to debug a scenario. Each part is a text of several lines. */
export const scenarioDetailsSchema = z.object({
  /** Of a false assertion: `-` marks the expected lines, and `+` the received ones. */
  diff: z.string().exactOptional(),
  /** The file and the lines at which the scenario ended. */
  source: z.string().exactOptional(),
  /** Its last queries and commands, unless it passed. */
  requests: z.string().exactOptional(),
  /** What it wrote to the console. */
  output: z.string().exactOptional(),
})
export type ScenarioDetails = z.infer<typeof scenarioDetailsSchema>
