import { PreflightError } from '../../base/model/errors.ts'
import { estimateEach, setupOfId } from '../../base/model/run-time.ts'
import { asksAboutZoneLoss, type ScenarioInfo } from '../../base/model/scenario.ts'

/** `--shard 1/3` */
export interface Shard {
  readonly index: number
  readonly count: number
}

/**
 * The scenarios of one shard. Each shard gets whole files that follow one another, so they still
 * share deployments. The shards take about the same time, and none is empty.
 *
 * @param answersFor the setups about which the run answers, if it has other scenarios too
 * @throws PreflightError if there are more shards than files
 */
export function selectShard(
  all: readonly ScenarioInfo[],
  { index, count }: Shard,
  answersFor: readonly string[] = [],
): ScenarioInfo[] {
  // One shard gets all that a database's answer depends on, or it could say "survives" too early.
  const hasOnlyAnswers = all.every(asksAboutZoneLoss)
  const keyOf = ({ id, file }: ScenarioInfo): string => {
    const setup = setupOfId(id)
    const isAnswering =
      (hasOnlyAnswers || answersFor.includes(setup)) &&
      all.some((info) => info.file === file && asksAboutZoneLoss(info))
    return isAnswering ? setup : file
  }
  const files = [...Map.groupBy(all, keyOf).values()]
  if (count > files.length) {
    throw new PreflightError(
      `--shard ${index}/${count}: there are more shards than scenario files.`,
      {
        hint: `Use at most ${files.length}, or choose more scenarios.`,
      },
    )
  }
  const each = estimateEach(all)
  const seconds = (infos: readonly ScenarioInfo[] = []): number =>
    infos.reduce((sum, { id }) => sum + (each.get(id) ?? 0), 0)
  const shards: ScenarioInfo[][] = []
  for (let left = count; left > 1; left -= 1) {
    const share = seconds(files.flat()) / left
    const shard: ScenarioInfo[] = []
    do shard.push(...(files.shift() ?? []))
    while (files.length >= left && seconds(shard) + seconds(files[0]) / 2 <= share)
    shards.push(shard)
  }
  return shards[index - 1] ?? files.flat()
}
