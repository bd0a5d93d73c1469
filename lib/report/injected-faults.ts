import {
  type FaultNumbers,
  type InjectedFault,
  type Lane,
  type Shutdown,
  shutdownSchema,
} from '../base/model/fault-numbers.ts'
import { declarationOf } from '../base/model/built-in-faults.ts'
import type { TimelineEvent } from '../base/model/timeline.ts'
import { listOf } from '../base/std/list-of.ts'

/**
 * The injections of one story, each with its zones.
 *
 * @param told the scenario's events from the story's start to its end
 */
export function injectedFaults(
  told: readonly TimelineEvent[],
  zoneOf: (subject: string) => Lane['zone'],
): InjectedFault[] {
  return told.flatMap(({ kind, subject = '', data }, index) => {
    const name = data?.['fault']
    if (kind !== 'fault.injected' || typeof name !== 'string') return []
    const plan = told
      .slice(0, index)
      .findLast((event) => event.kind === 'fault.planned' && event.subject === subject)
    const subjects = subject.split(', ')
    const touched = [...subjects, ...[plan?.data?.['touches'] ?? []].flat().map(String)]
    // A power cut stops instances, and a freeze doesn't.
    const isFreeze =
      name === 'zone-outage' && plan && !touched.some((one) => one.startsWith('instance/'))
    const zones = [...new Set(touched.flatMap((one) => zoneOf(one) ?? []))]
    const observed = told
      .slice(index)
      .find((event) => event.kind === 'fault.observed' && event.subject === subject)
    const shutdown =
      name === 'terminate-instance' &&
      shutdownSchema.catch('unknown').parse(observed?.data?.['shutdown'])
    const customName = data?.['customName']
    return {
      name,
      ...(typeof customName === 'string' && { customName }),
      subjects,
      zones,
      ...(isFreeze && { isFreeze }),
      ...(shutdown && { shutdown }),
    }
  })
}

const SHUTDOWNS: Readonly<Record<Shutdown, string>> = {
  orderly: 'The node shut down in order: its kubelet ended the pods first.',
  unannounced:
    'The node did not shut down in order: its kubelet did not end the pods. Its OS may still have stopped their processes and synced the disks.',
  abrupt: 'The node did not shut down in order: it lost its power while the pods were running.',
  unknown: 'Whether the node shut down in order is not known.',
}

/** How each terminated node went down. */
export function shutdownSentences(injected: readonly InjectedFault[]): string[] {
  return injected.flatMap(({ shutdown }) => (shutdown ? SHUTDOWNS[shutdown] : []))
}

/** `without power` */
export function stateText({ name, customName, isFreeze }: InjectedFault): string {
  if (isFreeze) return 'frozen'
  if (customName !== undefined) return `changed by ${customName}`
  return declarationOf(name)?.state ?? 'broken'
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
