import { expect, test } from 'vitest'
import { judgeArchitecture } from './architecture.ts'

const ARCH = 'kubernetes.io/arch'

function judge(image: string, arch: string, nodeSelector: Record<string, string> = {}): string[] {
  const spec = { nodeSelector, initContainers: [{ image }], containers: [{ image: 'mysql:8.4' }] }
  const object = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'db' }, spec }
  const node = { metadata: { name: 'a', labels: { [ARCH]: arch } } }
  return judgeArchitecture([{ object, origin: 'test' }], [node]).map(({ text }) => text)
}

test('an image for amd64 alone is refused if its pod may land on another node', () => {
  expect(judge('mysql:5.7', 'arm64')).toEqual([
    "These images exist only for amd64: mysql:5.7. They can't run on a (arm64).",
  ])
  expect(judge('gcr.io/google-samples/cassandra:v11', 'arm64')).toHaveLength(1)
  expect(judge('index.docker.io/mysql:5.7', 'arm64')).toHaveLength(1)
  expect(judge('mysql:5.7', 'amd64')).toEqual([])
  expect(judge('mysql:5.7', 'arm64', { [ARCH]: 'amd64' })).toEqual([])
  expect(judge('example.com/mysql:5.7', 'arm64')).toEqual([])
})
