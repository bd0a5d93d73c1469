import { describe, expect, test } from 'vitest'
import { parseSchedulerMessage, type Reason } from './scheduler-explanation.ts'
import { readWordings, type Wording } from './testing/wordings.ts'

/**
 * The reason for which a plugin refuses nodes, by the plugin's folder. If it has several reasons,
 * they are listed by text.
 */
const REASON_OF: Readonly<Record<string, Reason | Readonly<Record<string, Reason>>>> = {
  deferredpodscheduling: 'other-scheduler-plugin',
  dynamicresources: 'other-scheduler-plugin',
  interpodaffinity: 'pod-affinity',
  nodeaffinity: 'node-affinity',
  nodedeclaredfeatures: 'other-scheduler-plugin',
  nodename: 'node-name',
  nodeports: 'host-ports',
  noderesources: 'insufficient-resources',
  nodeunschedulable: 'unschedulable',
  nodevolumelimits: {
    '%s CSI driver is not installed on the node': 'no-csi-driver',
    'node(s) exceed max volume count': 'too-many-volumes',
  },
  podtopologyspread: 'pod-topology-spread',
  tainttoleration: 'untolerated-taint',
  volumebinding: {
    "node(s) didn't match PersistentVolume's node affinity": 'volume-affinity',
    "node(s) didn't find available persistent volumes to bind": 'no-volume-to-bind',
    'node(s) did not have enough free storage': 'no-volume-to-bind',
    'node(s) unavailable due to one or more pvc(s) bound to non-existent pv(s)':
      'no-volume-to-bind',
  },
  volumerestrictions: 'volume-in-use',
  volumezone: {
    'node(s) had no available volume zone': 'volume-affinity',
    'PersistentVolume had no name': 'no-volume-to-bind',
    'PersistentVolumeClaim had no name': 'no-volume-to-bind',
    'PersistentVolumeClaim had no pv name and storageClass name': 'no-volume-to-bind',
    'VolumeBindingMode not set for StorageClass %q': 'no-volume-to-bind',
  },
  // The message comes from the scheduler itself, and its text names the plugin.
  'schedule_one.go': 'node-affinity',
}

function reasonOf({ file, text }: Wording): Reason | undefined {
  const [, plugin = file] = /^framework\/plugins\/([^/]+)/.exec(file) ?? []
  const reason = REASON_OF[plugin]
  return typeof reason === 'object' ? reason[text] : reason
}

/** A text in its final form, with an example in the place of each verb. */
function said({ text }: Wording): string {
  return text
    .replace('plugin(s) %v', 'plugin(s) [NodeAffinity]')
    .replaceAll(/%\+?[a-z]/g, '"a, b.c/d"')
}

const versions = readWordings()
const at = (point: string) =>
  [...versions].flatMap(([version, wordings]) =>
    wordings.filter((one) => one.point === point).map((one) => [version, said(one), one] as const),
  )
const OTHER = '1 node(s) were unschedulable'

describe('the source of each supported Kubernetes', () => {
  test('is recorded', () => {
    expect([...versions.keys()].toSorted()).toEqual(['1.33', '1.34', '1.35', '1.36', '1.37'])
    expect(at('Filter').length).toBeGreaterThan(100)
    const heads = at('Error').map(([, , { text }]) => text)
    expect(new Set(heads)).toEqual(new Set(['0/%v nodes are available']))
  })

  test.for(at('Filter'))('%s turns nodes down: %s', ([, text, wording]) => {
    const message = `0/3 nodes are available: ${OTHER}, 2 ${text}. preemption: not eligible.`
    const expected = reasonOf(wording)
    expect(expected).toBeDefined()
    expect(parseSchedulerMessage(message)).toMatchObject({
      nodes: 3,
      clauses: [
        { count: 1, reason: 'unschedulable' },
        { count: 2, reason: expected, text },
      ],
      preemption: 'preemption: not eligible.',
    })
  })

  test.for(at('PreFilter'))('%s looks at no node: %s', ([, text]) => {
    const explanation = parseSchedulerMessage(`0/3 nodes are available: ${text}. not found`)
    expect(explanation).toMatchObject({ clauses: [], preFilter: text, preemption: 'not found' })
  })

  test.for(at('PostFilter'))('%s makes no room: %s', ([, text]) => {
    expect(parseSchedulerMessage(`0/1 nodes are available: ${OTHER}. ${text}`)).toMatchObject({
      clauses: [{ count: 1, reason: 'unschedulable' }],
      preemption: text,
    })
  })
})
