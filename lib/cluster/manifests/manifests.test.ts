import { dirname, join } from 'node:path'
import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { describe, expect, test } from 'vitest'
import { loadManifests, parseManifests } from './manifests.ts'
import { findWorkload } from './workload/workload.ts'

const CASSANDRA = join(import.meta.dirname, '../../databases/cassandra/testing/tutorial')

describe('loadManifests', () => {
  test('reads the Cassandra folder in the order of its files', async () => {
    const objects = await loadManifests(CASSANDRA)
    expect(objects.map(({ object }) => `${object.kind} ${object.metadata.name}`)).toEqual([
      'StorageClass mysql-gp2',
      'Service cassandra',
      'StatefulSet cassandra',
    ])
  })

  test('names what can’t be read', async () => {
    await expect(loadManifests('/nowhere/at-all')).rejects.toThrow(
      "The manifests /nowhere/at-all can't be read.",
    )
    const folder = await mkdtemp(join(tmpdir(), 'zonefall-manifests-'))
    try {
      await writeFile(join(folder, 'a.yaml'), '---\n# nothing\n---\n')
      await expect(loadManifests(folder)).rejects.toThrow('There is no Kubernetes object in')
    } finally {
      await rm(folder, { recursive: true })
    }
  })

  // Root may read every file, so a link to a folder stands for one that can't be read.
  test.for([
    ['nowhere', 'ENOENT'],
    ['b.yaml', 'ELOOP'],
    ['.', 'EISDIR'],
  ] as const)('names a file of a folder that links to %s', async ([target, code]) => {
    const folder = await mkdtemp(join(tmpdir(), 'zonefall-manifests-'))
    try {
      await symlink(join(CASSANDRA, '20-service.yaml'), join(folder, 'a.yaml'))
      await symlink(target, join(folder, 'b.yaml'))
      await expect(loadManifests(folder)).rejects.toMatchObject({
        name: 'PreflightError',
        message: expect.stringContaining(join(folder, 'b.yaml')),
        cause: { code },
      })
    } finally {
      await rm(folder, { recursive: true })
    }
  })

  const loadFiles = async (
    files: Readonly<Record<string, string | Buffer>>,
  ): Promise<{ names: string[]; notices: string[] }> => {
    const folder = await mkdtemp(join(tmpdir(), 'zonefall-manifests-'))
    const notices: string[] = []
    try {
      for (const [name, content] of Object.entries(files)) {
        await mkdir(dirname(join(folder, name)), { recursive: true })
        await writeFile(join(folder, name), content)
      }
      const objects = await loadManifests(folder, (notice) => notices.push(notice))
      return {
        names: objects.map(({ object }) => object.metadata.name),
        notices: notices.map((notice) => notice.replace(`${folder}/`, '')),
      }
    } finally {
      await rm(folder, { recursive: true })
    }
  }
  const named = (name: string): string =>
    `apiVersion: v1\nkind: Service\nmetadata: {name: ${name}}\n`

  test('reads UTF-16 with its mark, and says where letters are lost', async () => {
    const files = {
      'a.yaml': Buffer.from(`\u{FEFF}${named('a')}`, 'utf16le'),
      'b.yml': Buffer.from(`\u{FEFF}${named('b')}`, 'utf16le').swap16(),
      'c.json': `\u{FEFF}{"apiVersion": "v1", "kind": "Service", "metadata": {"name": "c"}}`,
      'd.yaml': Buffer.from(`${named('d')}# f\u{FC}r\n`, 'latin1'),
      'e.yaml': `${named('e')}# \u{FFFD}\n`,
      'f.txt': 'not read',
    }
    expect(await loadFiles(files)).toEqual({
      names: ['a', 'b', 'c', 'd', 'e'],
      notices: ['d.yaml:4: a letter is not in UTF-8. It is read as \u{FFFD}, as by kubectl.'],
    })
    const unmarked = loadFiles({ 'a.yaml': Buffer.from(named('a'), 'utf16le') })
    await expect(unmarked).rejects.toThrow('a.yaml:1: YAML allows no control character U+0000.')
  })

  test('names what stands twice: a key is taken, another object refused', async () => {
    const text = `${named('a')}spec:\n  type: ClusterIP\n  type: NodePort\n`
    expect((await loadFiles({ 'a.yaml': text, 'b.yaml': `${text}---\n${text}` })).notices).toEqual([
      'a.yaml:6: the key "type" is there twice. The last one counts, as for kubectl.',
      'b.yaml:6: the key "type" is there twice. The last one counts, as for kubectl.',
      'b.yaml:13: the key "type" is there twice. The last one counts, as for kubectl.',
    ])
    const others = loadFiles({ 'a.yaml': named('a'), 'b.yaml': text })
    await expect(others).rejects.toThrow(/b\.yaml:1: Service a is already in .*a\.yaml:1\./)
  })

  test('leaves out the files of a Node project', async () => {
    const files = {
      'a.yaml': named('a'),
      'package.json': '{"name":"shop"}',
      'package-lock.json': '{"name":"shop"}',
    }
    expect(await loadFiles(files)).toMatchObject({ names: ['a'] })
  })

  test('says what a folder is that holds no manifests', async () => {
    await expect(loadFiles({ 'base/a.yaml': named('a'), 'readme.md': '' })).rejects.toMatchObject({
      message: expect.stringContaining('There is no .yaml, .yml or .json file in '),
      hint: 'Subfolders are not read. Name one of them: base',
    })
    await expect(loadFiles({ 'Chart.yaml': 'name: a\n' })).rejects.toMatchObject({
      message: expect.stringContaining('is a Helm chart, which has to be rendered first.'),
      hint: expect.stringMatching(/^helm template NAME .* > rendered\.yaml$/),
    })
    await expect(loadFiles({ 'a.yaml': `${named('a')}spec: {{ .x }}\n` })).rejects.toMatchObject({
      hint: expect.stringContaining('helm template'),
    })
  })
})

describe('parseManifests', () => {
  test('names file and line of a text that doesn’t parse', () => {
    const text = 'apiVersion: v1\nkind: Service\nmetadata:\n  name: a\n  labels: {app: [}\n'
    expect(() => parseManifests(text, 'bad.yaml')).toThrow(/^bad\.yaml:5: /)
  })

  test('names the line of a document that is no object, and what it lacks', () => {
    const text = 'apiVersion: v1\nkind: Service\nmetadata: {name: a}\n---\nkind: Service\n'
    expect(() => parseManifests(text, 'bad.yaml')).toThrow(
      'bad.yaml:5: this is not a Kubernetes object: apiVersion, metadata is missing.',
    )
  })

  test.for<[string, string, string]>([
    ['5', 'an object is missing.', 'helm template'],
    ['apiVersion: v1\nkind: Service\nmetadata:\nname: a', 'metadata is missing.', 'metadata.name'],
    ['apiVersion: a.io/v1\nkind: A\nmetadata:\n', 'metadata is missing.', 'metadata.name'],
    ['apiVersion: a.io/v1\nkind: A\nmetadata:\n  name:\n', 'name is missing.', 'metadata.name'],
    ['apiVersion: v1\nkind: Service\nmetadata: {name: ""}', 'name is missing.', 'metadata.name'],
    ['apiVersion: v1\nkind: Service\nmetadata:\n  name:a', 'metadata must be a map.', 'name: NAME'],
    ['replicas: 3', 'apiVersion, kind, metadata is missing.', '-f CHART --values FILE'],
    [
      'apiVersion: v1\nkind: Service\nmetadata: {name: no}\n',
      'metadata.name must be a string.',
      'Put it in quotes',
    ],
    ['apiVersion:\u{A0}v1\nkind: Service\n', 'bad.yaml:1: ', 'no-break spaces'],
    ['```yaml\napiVersion: v1\n```\n', 'bad.yaml:1: ', 'Leave out the lines with ```'],
  ])('says what %j lacks, and the way on', ([text, message, hint]) => {
    expect(() => parseManifests(text, 'bad.yaml')).toThrow(
      expect.objectContaining({
        message: expect.stringContaining(message),
        hint: expect.stringContaining(hint),
      }),
    )
  })

  test('wants a name in place of one that is generated', () => {
    const text = 'apiVersion: v1\nkind: Service\nmetadata: {generateName: a-}\n'
    expect(() => parseManifests(text, 'bad.yaml')).toThrow(
      expect.objectContaining({ hint: expect.stringContaining('Give it a metadata.name') }),
    )
  })

  test('takes fields without a value for absent, but texts for empty', () => {
    const text = `
apiVersion: v1
kind: ConfigMap
metadata:
  name: a
  namespace:
  labels: {b: }
data: {c: null, d: "null"}
immutable: ~
---
apiVersion: example.com/v1
kind: Own
metadata: {name: a}
spec: {b: null}
`
    expect(parseManifests(text, 'a.yaml').map(({ object }) => object)).toEqual([
      {
        apiVersion: 'v1',
        kind: 'ConfigMap',
        metadata: { name: 'a', labels: { b: '' } },
        data: { c: '', d: 'null' },
      },
      {
        apiVersion: 'example.com/v1',
        kind: 'Own',
        metadata: { name: 'a' },
        spec: { b: null },
      },
    ])
  })

  test.each([
    ['post-install', 1],
    ['post-upgrade, post-install', 1],
    ['pre-install,pre-upgrade', 1],
    ['pre-upgrade', 0],
    ['post-delete', 0],
  ])('keeps the hook %s only if helm install runs it', (hook, count) => {
    const text = `{apiVersion: batch/v1, kind: Job, metadata: {name: schema, annotations: {helm.sh/hook: "${hook}"}}}`

    expect(parseManifests(text, 'rendered.yaml')).toHaveLength(count)
  })

  test('takes lists apart and leaves Helm’s tests out', () => {
    const text = `
kind: List
apiVersion: v1
items:
  - {apiVersion: v1, kind: Service, metadata: {name: a}}
  - {apiVersion: v1, kind: Secret, metadata: {name: b}}
---
# Source: chart/templates/tests/connection.yaml
apiVersion: v1
kind: Pod
metadata: {name: test, annotations: {helm.sh/hook: test}}
`
    const objects = parseManifests(text, 'rendered.yaml')
    expect(objects.map(({ object }) => object.metadata.name)).toEqual(['a', 'b'])
    expect(objects[0]?.origin).toBe('rendered.yaml:5')
  })
})

describe('findWorkload', () => {
  test('finds all that a scenario has to know of the Cassandra manifests', async () => {
    expect(findWorkload(await loadManifests(CASSANDRA), 9042)).toEqual({
      namespace: 'default',
      sets: [
        {
          statefulSet: 'cassandra',
          firstOrdinal: 0,
          replicas: 3,
          claims: [{ template: 'cassandra-data', storageClass: 'mysql-gp2' }],
          governingService: 'cassandra',
        },
      ],
      replicas: 3,
      container: 'cassandra',
      image: 'gcr.io/google-samples/cassandra:v11',
      services: [],
      port: 9042,
      owner: 'StatefulSet',
      selector: { app: 'cassandra' },
    })
  })

  const without = async (change: (text: string) => string): Promise<string> => {
    const texts = (await loadManifests(CASSANDRA)).map(({ object }) => JSON.stringify(object))
    const objects = texts.flatMap((text) => parseManifests(change(text), 'user.yaml'))
    try {
      findWorkload(objects, 9042)
    } catch (error) {
      return error instanceof Error ? error.message : ''
    }
    return 'found'
  }

  test('names what is missing', async () => {
    expect(await without((text) => text)).toBe('found')
    expect(await without((text) => text.replace('"StatefulSet"', '"ReplicaSet"'))).toBe(
      'The manifests hold no StatefulSet, only StorageClass, Service, ReplicaSet.',
    )
    expect(await without((text) => text.replace('volumeClaimTemplates', 'noTemplates'))).toContain(
      'has no volumeClaimTemplates',
    )
  })

  test('finds a Service that leads to the port by its name', async () => {
    const named = await without((text) =>
      text.replace('"port":9042', '"port":9042,"targetPort":"cql"'),
    )
    expect(named).toBe('found')
  })
})

const of = (kind: string, rest: string, apiVersion = 'v1'): string =>
  `apiVersion: ${apiVersion}\nkind: ${kind}\nmetadata: {name: a}\n${rest}\n`

test.for([
  [of('ConfigMap', 'data: {port: "1", enabled: yes}'), 'ConfigMap a: data.enabled'],
  [
    of('Pod', 'spec: {containers: [{name: b, env: [{name: C, value: 9042}]}]}'),
    'Pod a: spec.containers.0.env.0.value',
  ],
  [of('Pod', 'spec: {containers: [{args: [-c, 5]}]}'), 'Pod a: spec.containers.0.args.1'],
  [of('Service', 'spec: {selector: {matchLabels: {version: 1.10}}}'), 'matchLabels.version'],
  [of('StorageClass', 'parameters: {iops: 3000}', 'storage.k8s.io/v1'), 'parameters.iops'],
])('%j is refused as by the API server', ([text = '', message = '']) => {
  expect(() => parseManifests(text, 'a.yaml')).toThrow(message)
})

test.for([
  of('ConfigMap', 'data: {port: "1"}\nimmutable: yes'),
  of('Pod', 'spec: {containers: [{name: b, ports: [{containerPort: 9042}]}]}'),
  of('Own', 'data: {port: 1}', 'example.com/v1'),
  of(
    'CustomResourceDefinition',
    'spec: {schema: {properties: {data: {nullable: true, default: null}}}}',
    'apiextensions.k8s.io/v1',
  ),
  of('DeviceClass', 'spec: {config: [{opaque: {parameters: {share: 1}}}]}', 'resource.k8s.io/v1'),
])('%j is taken', (text) => {
  expect(parseManifests(text, 'a.yaml')).toHaveLength(1)
})
