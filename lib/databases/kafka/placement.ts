/** Where the brokers and the controllers of a running cluster are. */
import type { DatabaseView, Member, Placed } from '../../base/model/database-definition.ts'
import type { Broker, Details, Options, Replication } from './cluster.ts'

export type View = DatabaseView<Options, Details>

export interface PlacedBroker extends Broker, Placed {}

/** What the first server says, or the first one whose login may read the settings. */
export function clusterOf({ servers }: View): Details {
  const all = servers.flatMap(({ details }) => details ?? [])
  return all.find(({ defaults }) => defaults) ?? all[0] ?? { brokers: [], topics: [] }
}

/** A server among the live brokers: by its id, or else by the address that it gives to clients. */
function brokerOf(server: Member<Details>, brokers: readonly Broker[]): Broker | undefined {
  const { pod, ip, details } = server
  return details?.id === undefined
    ? brokers.find(({ host }) => host === ip || host.split('.')[0] === pod)
    : brokers.find(({ id }) => id === details.id)
}

export function placedBrokers(view: View): PlacedBroker[] {
  const { brokers } = clusterOf(view)
  return view.servers.flatMap((server) => {
    const broker = brokerOf(server, brokers)
    return broker ? [{ ...broker, pod: server.pod, zone: server.zone }] : []
  })
}

/** The pods of all voters; undefined if some can't be told. */
export function placedVoters(view: View): Placed[] | undefined {
  const { voters } = clusterOf(view)
  const combined = placedBrokers(view).filter(({ id }) => voters?.includes(id))
  if (combined.length === voters?.length) return combined
  const dedicated = (view.helpers['controller'] ?? []).filter(({ pod }) =>
    view.servers.every((server) => server.pod !== pod),
  )
  const all = [...combined, ...dedicated]
  return all.length === voters?.length ? all : undefined
}

/** Whether each zone is one rack, so that Kafka spreads the replicas of a new partition over the zones. */
export function racksAreZones(brokers: readonly PlacedBroker[]): boolean {
  const count = (nameOf: (broker: PlacedBroker) => unknown): number =>
    new Set(brokers.map(nameOf)).size
  const pairs = count(({ zone, rack }) => `${zone} ${rack}`)
  return (
    brokers.every(({ rack }) => rack !== undefined) &&
    pairs === count(({ zone }) => zone) &&
    pairs === count(({ rack }) => rack)
  )
}

/** The zones without which a new topic can have too few replicas for a write. */
export function zonesThatStopNewTopic(
  brokers: readonly PlacedBroker[],
  { copies: wanted, minInSync }: Replication,
): string[] {
  const copies = Math.min(wanted, brokers.length)
  const zones = Map.groupBy(brokers, ({ zone }) => zone)
  // Kafka deals the replicas out to the racks in rounds, and passes over a rack that is full.
  const dealtWithin = (rounds: number): number =>
    [...zones.values()].reduce((sum, { length }) => sum + Math.min(length, rounds), 0)
  let most = racksAreZones(brokers) ? 1 : copies
  while (dealtWithin(most) < copies) most += 1
  return [...zones]
    .filter(([, { length }]) => copies - Math.min(length, most) < minInSync)
    .map(([zone]) => zone)
    .toSorted()
}
