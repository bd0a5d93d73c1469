import { mkdtempDisposable, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { makeSurvey } from '../../lib/cli/survey/survey.ts'
import { ZONE_LABEL } from '../../lib/cluster/kube/volume-affinity.ts'
import { dataMounts, type TestObject } from '../../lib/discovery/survey/testing/objects.ts'
import { ZONE_FIELD } from '../../lib/discovery/topology/zone-label.ts'

export const [CLEAR, UNSURE, RISKY] = ['no-risk-found', 'cant-tell', 'at-risk']
export const FROM_LABEL = { valueFrom: { fieldRef: { fieldPath: ZONE_FIELD } } }
export const env = (values: Record<string, string | object>) =>
  Object.entries(values).map(([name, value]) => ({
    name,
    ...(typeof value === 'string' ? { value } : value),
  }))
export const bash = (script: string) => ({ command: ['bash', '-c', script] })
export const asManifests = (objects: readonly TestObject[]) =>
  objects.map((object) => ({ object, origin: 'db.yaml:1' }))

/** A Service, and a StatefulSet that is spread over three zones. */
export function servers(
  image: string,
  container: object,
  { name = 'db', replicas = 3, annotations = {}, pod = {} } = {},
): TestObject[] {
  const [labels, port] = [{ app: name }, /mysql|maria|percona/.test(image) ? 3306 : 9042]
  const selector = { matchLabels: labels }
  const spread = {
    maxSkew: 1,
    minDomains: 3,
    topologyKey: ZONE_LABEL,
    whenUnsatisfiable: 'DoNotSchedule',
  }
  const spec = {
    topologySpreadConstraints: [{ ...spread, labelSelector: selector }],
    containers: [{ name, image, volumeMounts: dataMounts('mysql'), ...container }],
    ...pod,
  }
  const volumeClaimTemplates = [{ metadata: { name: 'data' }, spec: {} }]
  return [
    {
      apiVersion: 'v1',
      kind: 'Service',
      metadata: { name },
      spec: { ...(replicas > 1 && { clusterIP: 'None' }), selector: labels, ports: [{ port }] },
    },
    {
      apiVersion: 'apps/v1',
      kind: 'StatefulSet',
      metadata: { name, annotations },
      spec: {
        serviceName: name,
        replicas,
        selector,
        template: { metadata: { labels }, spec },
        volumeClaimTemplates,
      },
    },
  ]
}

export const ring = (more = {}, options = {}, image = 'cassandra:5.0') =>
  servers(image, { env: env({ CASSANDRA_SEEDS: 'db-0.db', ...more }) }, options)

export function job(image: string, container: object): TestObject {
  const spec = { restartPolicy: 'Never', containers: [{ name: 'main', image, ...container }] }
  return {
    apiVersion: 'batch/v1',
    kind: 'Job',
    metadata: { name: 'setup' },
    spec: { template: { spec } },
  }
}

export const cql = (verb: string, copies: number) =>
  job(
    'cassandra:5.0',
    bash(
      `cqlsh db -e "${verb} WITH replication = {'class': 'SimpleStrategy', 'replication_factor': ${copies}}"`,
    ),
  )

export async function surveyAll(items: readonly object[], flags = {}) {
  await using dir = await mkdtempDisposable(join(tmpdir(), 'zonefall-evidence-'))
  const file = join(dir.path, 'db.yaml')
  await writeFile(file, items.map((one) => JSON.stringify(one)).join('\n---\n'))
  return (await makeSurvey({ file: [file], ...flags })).databases
}
export const survey = async (items: readonly object[], flags = {}) =>
  (await surveyAll(items, flags))[0]!
export const risksOf = async (items: readonly object[]) =>
  (await survey(items)).risks.map(({ id }) => id)
