import type { DatabaseAccess } from '../../base/model/database-access.ts'
import { InconclusiveError } from '../../base/model/errors.ts'
import type { Entrance } from './entrances.ts'

/** The entrances that an application would use; undefined where it would use the pods' names. */
export interface ChosenEntrances {
  readonly writes: Entrance | undefined
  /** Only if the settings name it. Otherwise reads go where writes go. */
  readonly reads: Entrance | undefined
  /** The one that an application could read through, if the settings name none. */
  readonly untestedReads: Entrance | undefined
  /** Those that an application could write through as well. */
  readonly untested: readonly Entrance[]
}

/**
 * Writes go where the settings say, else through a proxy, else through a Service that follows the
 * primary, else through one that is pinned to a pod. Operators make Services for reads whether
 * or not anybody uses them, so clients read through one only if the settings name it.
 * Among equals, one whose name says its purpose wins, and then the first by name and port.
 *
 * @throws InconclusiveError if the settings name something that isn't there
 */
export function chooseEntrances(
  all: readonly Entrance[],
  { servers, writers }: Readonly<Record<'servers' | 'writers', readonly string[]>>,
  settings: Pick<DatabaseAccess, 'writesTo' | 'readsFrom'>,
): ChosenEntrances {
  const proxies = all.filter(({ leadsTo }) => leadsTo === 'proxy')
  const direct = all.filter(({ leadsTo }) => leadsTo === 'servers')
  const pinned = direct.filter(({ isPinned }) => isPinned)
  const following = direct.filter(({ isPinned }) => !isPinned)
  const hasOnlyWriters = ({ pods }: Entrance): boolean =>
    pods.every((pod) => writers.includes(pod) || !servers.includes(pod))
  // A Service for each pod gives the pods addresses. None of them is the address for writes.
  const eachHasOne = servers.every((pod) => pinned.some(({ pods }) => pods.includes(pod)))
  const forWrites = [
    proxies,
    following.filter((one) => hasOnlyWriters(one)),
    pinned.filter((one) => one.purpose === 'writes' || (hasOnlyWriters(one) && !eachHasOne)),
  ].flatMap((equals) => bestFor('writes', equals))
  const writes = named(all, 'writes', settings.writesTo) ?? forWrites[0]
  const withReplicas = following.filter(
    (one) => one.clusterIp !== undefined && (!hasOnlyWriters(one) || writers.length > 1),
  )
  const reads = named(all, 'reads', settings.readsFrom)
  const forReads =
    bestFor('reads', proxies).find(({ purpose }) => purpose === 'reads') ??
    bestFor('reads', withReplicas)[0]
  return {
    writes,
    reads,
    untestedReads: reads || forReads === writes ? undefined : forReads,
    untested: forWrites.filter((one) => one !== writes),
  }
}

function bestFor(wanted: 'writes' | 'reads', equals: readonly Entrance[]): Entrance[] {
  const rank = ({ clusterIp, purpose }: Entrance): number =>
    (clusterIp === undefined ? 2 : 0) + (purpose === wanted ? 0 : 1)
  return equals
    .filter(({ purpose = wanted }) => purpose === wanted)
    .toSorted((a, b) => rank(a) - rank(b))
}

function named(
  all: readonly Entrance[],
  purpose: 'writes' | 'reads',
  text: string | undefined,
): Entrance | undefined {
  if (text === undefined) return undefined
  const ports = all.filter(({ service, port }) => [service, `${service}:${port}`].includes(text))
  const known = ports.filter(({ leadsTo }) => leadsTo !== 'other')
  const found = ports.length === 1 ? ports[0] : (bestFor(purpose, known)[0] ?? known[0])
  if (found) return found
  const setting = purpose === 'writes' ? 'writesTo' : 'readsFrom'
  const problem = ports.length > 0 ? 'has several ports' : 'is not among the Services'
  const offered = ports.length > 0 ? ports : all.filter(({ leadsTo }) => leadsTo !== 'other')
  const names = offered.map(({ service, port }) => `${service}:${port}`).join(', ')
  throw new InconclusiveError(
    `The setting ${setting} names "${text}", which ${problem}. Choose one of ${names}.`,
  )
}
