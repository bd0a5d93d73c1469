import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { expect, test, vi } from 'vitest'
import { z } from 'zod'
import { Cluster, statusOf } from './cluster.ts'
import { openPodStream } from '../streams/pod-stream.ts'
import { kubeconfigFor, startTestApiServer } from '../testing/api-server.ts'
import { startShortCertificates } from '../testing/short-certificates.ts'
import { ObjectWatch } from '../watch/watch.ts'

const watchable = z.looseObject({
  metadata: z.looseObject({ name: z.string(), uid: z.string(), resourceVersion: z.string() }),
})

test.for([[], ['silent']])(
  'calls, watches and streams outlive the certificates of a plugin with arguments %j',
  async (args) => {
    await using short = await startShortCertificates(4)
    await using api = await startTestApiServer(undefined, short.authority)
    const { server } = api.cluster.kubeconfig.getCurrentCluster() ?? {}
    const apiVersion = 'client.authentication.k8s.io/v1'
    const exec = { apiVersion, command: './plugin', args, interactiveMode: 'Never' }
    const trust = { 'certificate-authority': api.authority, 'tls-server-name': 'kubernetes' }
    const kubeconfig = join(short.dir, 'kubeconfig')
    await writeFile(
      kubeconfig,
      JSON.stringify({
        clusters: [{ name: 'c', cluster: { server, ...trust } }],
        users: [{ name: 'u', user: { exec } }],
        contexts: [{ name: 'c', context: { cluster: 'c', user: 'u' } }],
      }),
    )
    const cluster = await Cluster.connect({ kubeconfig, context: 'c' })
    const made: string[] = []
    const seen: string[] = []
    const problems: (string | undefined)[] = []
    await using _watch = await ObjectWatch.start(cluster, {
      path: '/api/v1/namespaces/default/configmaps',
      parse: (object) => watchable.parse(object),
      onSighting: (sighting) => {
        if (sighting.kind === 'seen') seen.push(sighting.object.metadata.name)
      },
      onProblem: (problem) => void problems.push(problem),
    })
    const untilMs = Date.now() + 14_000
    while (Date.now() < untilMs) {
      const name = `made-${made.length}`
      const body = { metadata: { name } }
      await cluster.core.createNamespacedConfigMap({ namespace: 'default', body })
      made.push(name)
      const path = '/api/v1/namespaces/default/pods/none/exec?command=x&stdout=true'
      // The credentials were accepted, but there is no such pod.
      await expect(openPodStream(cluster, path, () => undefined)).rejects.toMatchObject({
        cause: { message: 'the API server answered 404' },
      })
      await delay(300)
    }
    await vi.waitFor(() => expect(seen).toEqual(expect.arrayContaining(made)), 5000)
    expect(problems).toEqual([])
    expect(await short.issued()).toBeGreaterThan(2)
  },
)

test('credentials that are refused are called that in each of many calls at once', async () => {
  await using api = await startTestApiServer()
  const { server = '' } = api.cluster.kubeconfig.getCurrentCluster() ?? {}
  const kubeconfig = `${api.kubeconfig}-refused`
  await writeFile(kubeconfig, kubeconfigFor(server, 'c').replace('the-token', 'another-token'))
  const cluster = await Cluster.connect({ kubeconfig, context: 'c' })
  const calls = Array.from({ length: 10 }, () => cluster.core.listNode())
  const errors = (await Promise.allSettled(calls)).map((one) => 'reason' in one && one.reason)
  expect(errors.map(statusOf)).toEqual(calls.map(() => 401))
})
