import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { withEnvironment } from '../config/environment.ts'
import { initCommand, readConsent } from './consent.ts'
import { idleLossNotes, notesOf } from './notes.ts'

const read = (data: Record<string, string>) =>
  readConsent({ data: { clusterUid: 'u', nodeGroups: 'db', faults: '*', ...data } }, 'u', 'x')

test.for<[string, string, string[]]>([
  ['namespaces', 'shop\n# payments\n', ['shop']],
  ['namespaces', 'shop   # never put * here\n', ['shop']],
  ['namespaces', 'shop,#payments\r\ncarts\r\n', ['shop', 'carts']],
  ['namespaces', '\n', []],
  ['namespaces', 'shop\n*  # all\n', ['shop', '*']],
  ['nodeGroups', 'a, b c\n#gpu\nkarpenter/Pool_1.x', ['a', 'b', 'c', 'karpenter/Pool_1.x']],
  ['nodeGroups', 'db#1\nweb(blue)+2 # old\n"#a,b" c', ['db#1', 'web(blue)+2', '#a,b', 'c']],
  ['namespaces', 'shop carts', ['shop', 'carts']],
  ['namespaces', 'se\nno\nall\ndk, "not" not-prod', ['se', 'no', 'all', 'dk', 'not', 'not-prod']],
  ['eraseDisksOf', '# db\n', []],
  ['freezeNodesOf', 'db # not *', ['db']],
  ['faults', 'power-cut # or *\n# zone-outage', ['power-cut']],
  ['databases', 'shop/a+b.c, shop/d\n# shop/orders', ['shop/a+b.c', 'shop/d']],
])('%s: %j grants %j', ([key, text, names]) => {
  expect(read({ [key]: text })).toHaveProperty(key, names)
})

test.for<[string, string, number, string]>([
  ['namespaces', 'shop\n// payments', 2, '//'],
  ['namespaces', '- shop', 1, '-'],
  ['namespaces', 'shop# payments', 1, 'shop#'],
  ['namespaces', 'shop\n\nput * here', 3, '*'],
  ['namespaces', 'team-*', 1, 'team-*'],
  ['nodeGroups', 'db# not gpu', 1, 'db#'],
  ['nodeGroups', 'db\n; gpu', 2, ';'],
  ['nodeGroups', 'db (not gpu)', 1, '(not'],
  ['eraseDisksOf', 'todo: db', 1, 'todo:'],
  ['freezeNodesOf', 'db -- gpu', 1, '--'],
  ['namespaces', 'all except billing', 1, 'all'],
  ['namespaces', '*\nexcept\nbilling', 2, 'except'],
  ['namespaces', 'shop, but never billing', 1, 'but'],
  ['evictions', 'shop, no billing', 1, 'no'],
  ['nodeGroups', 'db NOT gpu', 1, 'NOT'],
  ['nodeGroups', '*\nExcept:gpu', 2, 'Except:gpu'],
  ['eraseDisksOf', 'everything other than db', 1, 'everything'],
  ['freezeNodesOf', 'pool notin gpu', 1, 'notin'],
  ['databases', '*', 1, '*'],
  ['databases', 'not shop/orders', 1, 'not'],
])('%s: %j is refused', ([key, text, line, word]) => {
  expect(read({ [key]: text })).toEqual({
    check: 'consent',
    text: expect.stringContaining(`Line ${line} of "${key}" in the consent has "${word}", which`),
    todo: expect.stringContaining('edit configmap consent'),
  })
})

test.for([
  ['*', ['lose-volume']],
  ['drain-zone, terminate-instance, power-cut, delete-pod', []],
  ['pause-process, delete-pod', ['lose-volume']],
  ['*\ninterrupt-instance', ['interrupt-instance', 'lose-volume']],
] as const)(
  'a consent to %j allows only what it always did, and what it names',
  ([faults, more]) => {
    const later = ['drain-node', 'interrupt-instance', 'lose-volume', 'restore-volume']
    const consent = read({ faults })
    expect('faults' in consent && consent.faults.filter((one) => later.includes(one))).toEqual(more)
  },
)

test('* allows no fault of a sick zone: the consent must name each', () => {
  const sick = ['zone-packet-loss', 'zone-link-cut', 'zone-volume-stall']
  const allowed = (faults: string): string[] => {
    const consent = read({ faults })
    if ('todo' in consent) throw new Error(consent.text)
    return consent.faults.filter((fault) => sick.includes(fault))
  }
  expect(allowed('*')).toEqual([])
  expect(allowed('zone-partition stall-volume')).toEqual([])
  expect(allowed('*\nzone-link-cut')).toEqual(['zone-link-cut'])
})

test('only a consent that names the zonal shift allows it', () => {
  const allowed = expect.arrayContaining(['zonal-shift'])
  expect(read({ faults: '*' })).toMatchObject({
    faults: expect.not.arrayContaining(['zonal-shift']),
  })
  expect(read({ faults: 'zonal-shift' })).toMatchObject({ faults: allowed })
})

test('a list of only comments names no node group', () => {
  expect(read({ nodeGroups: '# *' })).toHaveProperty('text', 'The consent names no node group.')
})

test.for([
  ['namespace', 'namespaces'],
  ['eraseDiskOf', 'eraseDisksOf'],
  ['Databases', 'databases'],
] as const)('the key %s is taken for a misspelling', ([key, meant]) => {
  expect(read({ [key]: 'a' })).toHaveProperty('text', expect.stringContaining(`mean "${meant}"?`))
})

test("the owner's own keys are left alone", () => {
  const notes = { owner: 'Team: *', ticket: '#12', notes: '', name: 'x', date: 'May', reason: 'y' }
  expect(read(notes)).toEqual(read({}))
})

test('a comment in a variable adds no node group', () => {
  const env = { ZONEFALL_NODE_GROUPS: 'db,web # not gpu' }
  expect(withEnvironment({}, env)).toEqual({ nodeGroups: ['db', 'web'] })
})

test.for([
  ['eks', [], 'npx zonefall init --context x'],
  ['kubeconfig', [], 'npx zonefall init --context x --target kubeconfig'],
  ['eks', [{ name: 'shop/orders' }], 'npx zonefall init --context x --existing shop/orders'],
] as const)('the hint for %s and %j is %s', ([kind, existing, command]) => {
  const init = initCommand({ context: 'x', kind }, existing)
  expect(readConsent(undefined, 'u', 'x', init)).toHaveProperty(
    'todo',
    expect.stringContaining(`${command} writes`),
  )
})

test('without a valid consent, no node is said to be in scope', () => {
  expect(notesOf(undefined, [], undefined)).toEqual([expect.stringMatching(/^No node is in scope/)])
})

test('an accepted loss of a database that the consent does not name gets a note', () => {
  const acceptedLosses = 'shop/cache:no-volume\nshop/caches:no-volume'
  expect(idleLossNotes({ databases: 'shop/cache', acceptedLosses })).toEqual([
    expect.stringContaining('shop/caches:no-volume of "acceptedLosses" has no effect'),
  ])
})

test.each(['shop', '*'])('a loss of a neighbour counts if "namespaces" has %s', (namespaces) => {
  expect(idleLossNotes({ namespaces, acceptedLosses: 'shop/cache:no-volume' })).toEqual([])
})

test('the example in the manual is a valid consent', () => {
  const page = readFileSync(new URL('../../../docs/concepts/safety.md', import.meta.url), 'utf8')
  const example = parse(/```yaml\n(apiVersion.*?)```/s.exec(page)?.[1] ?? '')
  expect(readConsent(example, example.data.clusterUid, 'x')).toMatchObject({
    faults: ['zone-outage', 'zone-partition'],
    databases: ['shop/orders'],
  })
})
