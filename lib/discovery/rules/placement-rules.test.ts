import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { manifest } from '../survey/testing/manifests.ts'
import { assess } from '../survey/testing/objects.ts'

const spreadRisks = (options: Parameters<typeof manifest>[3]) =>
  assess(manifest('db', 'etcd', 3, options))
    .flatMap(({ risks }) => risks)
    .filter(({ id }) => id === 'no-zone-spread' || id === 'no-min-domains')

test.for([
  ['gp3', 3],
  ['efs', undefined],
] as const)(
  'on %s, the printed spread has minDomains %s and leaves no note',
  ([storageClassName, minDomains]) => {
    const claim = { storageClassName }
    const { fix } = spreadRisks({ claim, spec: { topologySpreadConstraints: [] } })[0]!
    const spec = parse(fix.slice(fix.indexOf('\n')))

    expect(spec.topologySpreadConstraints[0].minDomains).toBe(minDomains)
    expect(spreadRisks({ claim, spec })).toEqual([])
  },
)

test('a spread of zonal volumes without minDomains gets a note', () => {
  const topologySpreadConstraints = [
    {
      maxSkew: 1,
      topologyKey: 'topology.kubernetes.io/zone',
      whenUnsatisfiable: 'DoNotSchedule',
      labelSelector: { matchLabels: { app: 'db' } },
    },
  ]
  expect(spreadRisks({ spec: { topologySpreadConstraints } })).toMatchObject([
    { id: 'no-min-domains', severity: 'low' },
  ])
})
