import type { PodConfig, ScriptRole } from '../server-config/pod-config.ts'
import { type Client, requestsOf } from '../server-config/requests.ts'
import { isEntryPoint } from '../server-config/shell/programs.ts'
import type { DiscoveredDatabase } from '../topology/discover.ts'
import type { Configuration } from '../server-config/configuration.ts'

const PLACES: Readonly<Record<ScriptRole, string>> = {
  start: 'A start script',
  postStart: 'The postStart hook',
  preStop: 'The preStop hook',
  probe: 'A probe',
  mounted: 'A mounted file',
}

/** Names the first script, hook or Job that may tell the database something that zonefall doesn't understand. */
export function aboutScripts(database: DiscoveredDatabase): string | undefined {
  const { namespace, system, config, parts, around } = database
  const clients = system?.clients ?? []
  const own = new Set(parts.map(({ kind, name }) => `${kind}/${name}`))
  // The scripts of another StatefulSet talk to its own servers.
  const others = (clients.length === 0 ? [] : around.fromScripts(namespace, podsIn)).filter(
    ({ workload }) => !own.has(workload) && !workload.startsWith('StatefulSet/'),
  )
  const isJob = ({ workload }: PodConfig): boolean => /^(Cron)?Job\//.test(workload)
  const hasClients = (pod: PodConfig): boolean =>
    isJob(pod) &&
    pod.images.some((image) => system?.products.some((product) => product.image.test(image)))
  const [doubt] = [
    ...config.pods.flatMap((pod) => unfollowed(pod, clients, ['postStart', 'preStop'])),
    ...config.pods.flatMap((pod) => notUnderstood(pod, clients, true)),
    ...others.flatMap((pod) => notUnderstood(pod, clients, false)),
    ...[...config.pods, ...others.filter(isJob)].flatMap((pod) => byLibrary(pod, clients)),
    ...others.filter(hasClients).flatMap((pod) => unfollowed(pod, clients, ['start'])),
  ]
  return doubt && `${doubt} A run can tell.`
}

function podsIn(_all: string, workloads: readonly Configuration[]): PodConfig[] {
  return workloads.flatMap(({ pods }) => pods)
}

/** @param ownRoles those whose scripts are the user's own, so that the objects should have them */
function unfollowed(
  pod: PodConfig,
  clients: readonly Client[],
  ownRoles: readonly ScriptRole[],
): string[] {
  return pod.shellScripts.flatMap(({ role, isUnderstood, commands }) => {
    const place = placeOf(pod, role)
    if (!isUnderstood && (role === 'start' || ownRoles.includes(role)))
      return `${place} doesn't parse, or is too hard to follow.`
    const missing = (ownRoles.includes(role) ? commands : [])
      .filter(({ isCall, program }) => !isCall && !clients.some((one) => one.program.test(program)))
      .flatMap(({ program, args }) =>
        /^(\w*sh|python3?|source|\.)$/.test(program) ? args : program,
      )
      .find((word) => /^[\w./-]+\.(sh|py)$/.test(word) && !isEntryPoint(word))
    return missing === undefined ? [] : `${place} runs ${missing}, which zonefall could not read.`
  })
}

function notUnderstood(pod: PodConfig, clients: readonly Client[], isOwn: boolean): string[] {
  return requestsOf(pod, clients).flatMap((request) => {
    const { text, client, label, role } = request
    const place = placeOf(pod, role)
    if (text === undefined) return `${place} gives ${label} an input that the objects don't show.`
    const setsUpServer = isOwn && role !== 'preStop'
    const isHazard = isOwn && role === 'preStop' && client.leaves?.test(text)
    return isHazard || client.understands({ ...request, text }, { pod, setsUpServer })
      ? []
      : `${place} tells the database something that zonefall doesn't understand: ${label}.`
  })
}

function byLibrary({ workload, scripts }: PodConfig, clients: readonly Client[]): string[] {
  const text = scripts.join('\n')
  return clients
    .flatMap(({ libraries }) => libraries?.exec(text)?.[0] ?? [])
    .map(
      (name) =>
        `A script of ${workload.replace('/', ' ')} talks to the database through ${name}, which zonefall doesn't follow.`,
    )
}

function placeOf({ workload }: PodConfig, role: ScriptRole): string {
  return `${PLACES[role]} of ${workload.replace('/', ' ')}`
}
