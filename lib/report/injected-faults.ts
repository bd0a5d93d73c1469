import {
  type FaultNumbers,
  type InjectedFault,
  type Lane,
  type Shutdown,
  shutdownSchema,
} from '../base/model/fault-numbers.ts'
import { declarationOf, lastsUntilHealed } from '../base/model/built-in-faults.ts'
import type { LoggedFault } from '../base/model/fault-events.ts'
import { formatDuration } from '../base/std/text.ts'
import type { FaultStory } from './fault-story.ts'
import { listOf } from '../base/std/list-of.ts'

type Story = Pick<FaultStory, 'faults' | 'moments' | 'cleanUp'>

/** The injections of one story, each with its zones. */
export function injectedFaults(
  story: Story,
  zoneOf: (subject: string) => Lane['zone'],
): InjectedFault[] {
  return story.faults.flatMap((fault) => {
    const { name, customName, subject, touches, observed } = fault
    if (name === undefined) return []
    const subjects = subject.split(', ')
    const touched = [...subjects, ...(touches ?? [])]
    // A power cut stops instances, and a freeze doesn't.
    const has = (kind: string): boolean => touched.some((one) => one.startsWith(`${kind}/`))
    const isCutOff = name === 'zone-outage' && has('subnet')
    const isFreeze = name === 'zone-outage' && touches && !has('instance') && !isCutOff
    const zones = [...new Set(touched.flatMap((one) => zoneOf(one) ?? []))]
    const shutdown =
      ['terminate-instance', 'interrupt-instance'].includes(name) &&
      shutdownSchema.catch('unknown').parse(observed?.data?.['shutdown'])
    const endMs = endOf(fault, story)
    return {
      name,
      ...(customName !== undefined && { customName }),
      subjects,
      zones,
      ...(isFreeze && { isFreeze }),
      ...(isCutOff && { isCutOff }),
      ...(shutdown && { shutdown }),
      ...(endMs !== undefined && { lastedMs: Math.round(endMs - fault.beganAtMs) }),
    }
  })
}

/** A fault lasts until its heal begins. One that no heal can end lasts until its pods are Ready again. */
function endOf(fault: LoggedFault, { moments, cleanUp }: Story): number | undefined {
  const { name, subject, touches = [], beganAtMs, healing, healed, recovered } = fault
  if (lastsUntilHealed(name)) return (healing ?? healed)?.atMs ?? cleanUp?.fromMs
  const hit = new Set([subject, ...touches])
  const back = moments.findLast(
    (one) => one.phase === 'pod-ready' && one.atMs > beganAtMs && hit.has(one.subject ?? ''),
  )
  return (back ?? recovered)?.atMs
}

/** How long each fault lasted, as far as that is known. */
export function lengthSentences(injected: readonly InjectedFault[]): string[] {
  const parts = injected.flatMap(({ name, customName = name, lastedMs }) =>
    lastedMs === undefined ? [] : `${customName} lasted ${formatDuration(lastedMs)}`,
  )
  return parts.length === 0 ? [] : [`The fault ${listOf([...new Set(parts)])}.`]
}

const SHUTDOWNS: Readonly<Record<Shutdown, string>> = {
  orderly: 'The node shut down in order: its kubelet ended the pods first.',
  unannounced:
    'The node did not shut down in order: its kubelet did not end the pods. Its OS may still have stopped their processes and synced the disks.',
  abrupt: 'The node did not shut down in order: it lost its power while the pods were running.',
  drained: 'The pods had stopped before the notice of their node ran out.',
  overdue: 'A pod was still running when the notice of its node ran out.',
  unknown: 'Whether the node shut down in order is not known.',
}

/** How each terminated node went down. */
export function shutdownSentences(injected: readonly InjectedFault[]): string[] {
  return injected.flatMap(({ shutdown }) => (shutdown ? SHUTDOWNS[shutdown] : []))
}

/** `without power` */
export function stateText({ name, customName, isFreeze, isCutOff }: InjectedFault): string {
  if (isFreeze) return 'frozen'
  if (customName !== undefined) return `changed by ${customName}`
  return declarationOf(isCutOff ? 'zone-partition' : name)?.state ?? 'broken'
}

/** `us-east-1a without power and pod db-1 in us-east-1b deleted`, or with `was` in the past. */
export function faultsText(
  { injected = [] }: Pick<FaultNumbers, 'injected'>,
  { isPast = false } = {},
): string {
  const clauses = injected.map((fault) => {
    const { customName, subjects } = fault
    // Nobody knows what a fault that is code has changed.
    if (customName !== undefined && subjects.includes(`code/${customName}`)) {
      return `the fault ${customName} ${isPast ? 'was ' : ''}injected`
    }
    const verb = subjects.length > 1 ? 'were ' : 'was '
    return `${subjectsText(fault)} ${isPast ? verb : ''}${stateText(fault)}`
  })
  return listOf([...new Set(clauses)])
}

function subjectsText({ name, subjects, zones }: InjectedFault): string {
  if (subjects.every((subject) => subject.startsWith('zone/')))
    return listOf(subjects.map((subject) => subject.slice('zone/'.length)))
  const named = listOf(subjects.map((subject) => subject.replace('/', ' ')))
  const isOfPod = subjects.every((subject) => subject.startsWith('pod/'))
  const part = isOfPod && declarationOf(name)?.breaks === 'nodes' ? 'the node of ' : ''
  return `${part}${named}${zones.length === 0 ? '' : ` in ${listOf(zones)}`}`
}
