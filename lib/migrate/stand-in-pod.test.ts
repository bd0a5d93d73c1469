import { expect, test } from 'vitest'
import { futurePod, standInFor } from './stand-in-pod.ts'

const hook = { exec: { command: ['nodetool', 'drain'] } }
const kept = {
  image: 'cassandra:5.0',
  resources: { requests: { memory: '8Gi' } },
  envFrom: [{ secretRef: { name: 'jmx' } }],
}
const server = {
  ...kept,
  args: ['cassandra', '-f'],
  lifecycle: { postStart: hook, preStop: hook },
  livenessProbe: hook,
  readinessProbe: hook,
  startupProbe: hook,
}
const spec = {
  subdomain: 'cassandra',
  priorityClassName: 'high',
  nodeSelector: { pool: 'db' },
  initContainers: [{ name: 'restore', ...server }],
  containers: [{ name: 'cassandra', ...server }],
  volumes: [
    { name: 'backups', persistentVolumeClaim: { claimName: 'shared' } },
    { name: 'tls', secret: { secretName: 'tls' } },
  ],
}
const set = {
  spec: {
    selector: {},
    template: { metadata: { labels: { app: 'ring' } }, spec },
    volumeClaimTemplates: [{ metadata: { name: 'data' } }],
  },
}

test('a stand-in keeps what decides the start, and has nothing that could reach the ring', () => {
  const standIn = standInFor(futurePod(set, 'ring-a-12', 'db'), 'us-east-1b')
  expect(standIn.metadata).toMatchObject({
    name: 'ring-a-12-stand-in',
    labels: { app: 'ring', 'apps.kubernetes.io/pod-index': '12' },
  })
  expect(standIn.spec).toEqual({
    nodeSelector: { pool: 'db', 'topology.kubernetes.io/zone': 'us-east-1b' },
    initContainers: [{ name: 'restore', ...kept, command: ['sh', '-c', 'exec sleep 0'] }],
    containers: [{ name: 'cassandra', ...kept, command: ['sh', '-c', 'exec sleep 1800'] }],
    volumes: [{ name: 'backups', emptyDir: {} }, spec.volumes[1], { name: 'data', emptyDir: {} }],
    readinessGates: [{ conditionType: 'zonefall.io/stand-in' }],
    restartPolicy: 'Never',
    terminationGracePeriodSeconds: 1,
  })
})

test('only a sidecar of a stand-in may restart', () => {
  const restarting = {
    image: 'db',
    restartPolicy: 'Always',
    resizePolicy: [{ resourceName: 'memory', restartPolicy: 'RestartContainer' }],
    restartPolicyRules: [{ action: 'Restart', exitCodes: { operator: 'In', values: [42] } }],
  }
  const pod = {
    spec: {
      initContainers: [{ name: 'a', ...restarting }],
      containers: [{ name: 'b', ...restarting }],
    },
  }
  const { initContainers, containers } = standInFor(pod, 'z').spec!
  const idle = { image: 'db', command: expect.anything() }
  expect(initContainers).toEqual([{ name: 'a', ...idle, restartPolicy: 'Always' }])
  expect(containers).toEqual([{ name: 'b', ...idle }])
})
