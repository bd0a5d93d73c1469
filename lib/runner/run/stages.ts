import { type BlastRadius, radiiOverlap, radiusOf } from '../../faults/reach.ts'
import type { ScenarioInfo } from '../../base/model/scenario.ts'
import type { PlacedFile, Stage } from '../../base/model/stage.ts'
import { slug } from '../../base/std/ids.ts'
import { fileStem } from '../project/collect.ts'

export interface StagesOptions {
  /** The most files at a time. */
  readonly parallel: number
  /** The run's namespace. */
  readonly namespace: string
  readonly runId: string
}

const MAX_NAMESPACE_LENGTH = 63

/**
 * Plans the order of a run's files, and which of them run in parallel. First come the files whose
 * blast radii don't overlap. Each gets its own namespace, and those that usually take longest start
 * first. Then the others run one at a time, in their order and in the run's namespace. If no two
 * files can run in parallel, there is one stage in the order of the scenarios.
 */
export function planStages(selected: readonly ScenarioInfo[], options: StagesOptions): Stage[] {
  const files = filesOf(selected)
  const together = filesThatMayOverlap(selected)
  if (options.parallel < 2 || together.length < 2) {
    return [{ atOnce: 1, files: files.map(({ file }) => place(file, options.namespace)) }]
  }
  const alone = files.filter(({ file }) => !together.includes(file))
  const longestFirst = files
    .filter(({ file }) => together.includes(file))
    .toSorted((a, b) => b.typicalSeconds - a.typicalSeconds)
  return [
    {
      atOnce: Math.min(options.parallel, together.length),
      files: longestFirst.map(({ file }, index) => place(file, ownNamespace(file, index, options))),
    },
    ...(alone.length === 0
      ? []
      : [{ atOnce: 1, files: alone.map(({ file }) => place(file, options.namespace)) }]),
  ]
}

/** Files that may all run at the same time, in the order of the scenarios. */
export function filesThatMayOverlap(selected: readonly ScenarioInfo[]): string[] {
  return filesOf(selected)
    .filter(({ radius }) => !radiiOverlap(radius, radius))
    .map(({ file }) => file)
}

/** A file with its namespace; undefined if it is in no stage. */
export function placeOfFile(stages: readonly Stage[], file: string): PlacedFile | undefined {
  return stages.flatMap(({ files }) => files).find((placed) => placed.file === file)
}

/** All namespaces of the files, each once. */
export function namespacesOf(stages: readonly Stage[]): string[] {
  return [...new Set(stages.flatMap(({ files }) => files.map(({ namespace }) => namespace)))]
}

interface FileFacts {
  readonly file: string
  readonly radius: BlastRadius
  readonly typicalSeconds: number
}

function filesOf(selected: readonly ScenarioInfo[]): FileFacts[] {
  return [...Map.groupBy(selected, ({ file }) => file)].map(([file, infos]) => ({
    file,
    radius: radiusOf(infos.map(({ options }) => options)),
    typicalSeconds: infos.reduce((sum, { options }) => sum + (options.typicalSeconds ?? 0), 0),
  }))
}

function place(file: string, namespace: string): PlacedFile {
  return { file, namespace }
}

/**
 * A file's namespace, such as `demo-k3f9-1-clients`. It is unique to the run and the file, even if
 * it has to be shortened.
 */
function ownNamespace(file: string, index: number, { namespace, runId }: StagesOptions): string {
  const run = namespace.endsWith(runId) ? '' : `-${runId.slice(-4)}`
  const end = `${run}-${index + 1}-${slug(fileStem(file).split('/').at(-1) ?? '', 20)}`
  return `${namespace.slice(0, MAX_NAMESPACE_LENGTH - end.length)}${end}`.replace(/-$/, '')
}
