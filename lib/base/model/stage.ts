import { z } from 'zod'

/** A file of scenarios, and the namespace for the objects that it deploys. */
const placedFileSchema = z.object({
  file: z.string(),
  namespace: z.string(),
})
export type PlacedFile = z.infer<typeof placedFileSchema>

/** Files that run in parallel, at most `atOnce` at a time. Stages run one after another. */
export const stageSchema = z.object({
  atOnce: z.int().min(1),
  files: z.array(placedFileSchema).readonly(),
})
export type Stage = z.infer<typeof stageSchema>

/** The files that may run at the same time as this one. */
export function filesBeside(stages: readonly Stage[], file: string): readonly PlacedFile[] {
  const stage = stages.find(({ files }) => files.some((placed) => placed.file === file))
  if (!stage || stage.atOnce < 2) return []
  return stage.files.filter((placed) => placed.file !== file)
}

/** Ids of the scenarios that may run at the same time as those of this file. */
export function scenariosBeside(
  stages: readonly Stage[],
  all: readonly { readonly id: string; readonly file: string }[],
  file: string,
): ReadonlySet<string> {
  const files = new Set(filesBeside(stages, file).map((beside) => beside.file))
  return new Set(all.filter((info) => files.has(info.file)).map(({ id }) => id))
}
