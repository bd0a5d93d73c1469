import { setTimeout as delay } from 'node:timers/promises'
import { scenario } from '../../../../fixtures/index.ts'
import { A, B, ended, type Tools } from '../../ended.ts'
import { Repairs } from '../../repairs.ts'

const uncordon = ({ admin, pod }: Tools) => admin.kubectl(`uncordon ${pod.placement.node}`)
const start = ({ admin }: Tools) => admin.startInstance()
const deleteProgram = ({ admin }: Tools) => admin.deleteProgram()
const giveCapacity = ({ admin }: Tools) => admin.lab(`capacity ${A} on`)
const partition = ({ faults }: Tools) => faults.partitionZone(A)

ended('drain', ['drain-zone'], ({ faults }) => faults.drainZone(A), uncordon)
ended('stop', ['stop-instance'], ({ faults }) => faults.stopInstance(A), start)
ended('other-acl', ['zone-partition'], partition, ({ admin }) => admin.reconnect('another ACL'))
ended('acl-rule', ['zone-partition'], partition, ({ admin }) => admin.reconnect('a rule'))
ended('capacity', ['capacity-outage'], ({ faults }) => faults.withoutCapacity(A), giveCapacity)
ended('link', ['zone-link-cut'], ({ faults }) => faults.cutBetween(A, B), deleteProgram)
ended('delay', ['zone-delay'], ({ faults }) => faults.delayZone(A), deleteProgram)
ended('freeze', ['zone-outage'], ({ faults }) => faults.zoneOutage(A), deleteProgram)
ended('iptables', ['zone-partition'], partition, deleteProgram)
ended(
  'detach',
  ['detach-volume'],
  ({ faults, pod }) => faults.detachVolume(pod),
  ({ admin }, { plan }) => admin.attach(plan.volumeId, plan.instanceId),
)
ended(
  'out-of-service',
  ['power-cut', 'out-of-service'],
  ({ faults }) => faults.powerCut(A),
  async ({ faults, admin, pod }) => {
    await faults.outOfService(pod)
    await admin.kubectl(`taint node ${pod.placement.node} node.kubernetes.io/out-of-service-`)
  },
)
ended('beside-webhook', ['zone-partition'], partition, async () => {})
ended(
  'webhook-terminated',
  ['terminate-instance'],
  ({ faults, pod }) => faults.terminateInstance(pod, { outOfService: true }),
  async () => {},
)
ended(
  'held',
  ['power-cut'],
  ({ faults }) => faults.powerCut(A),
  () => delay(120_000),
)

scenario('trial', { title: 'trial', faults: ['zone-outage'] }, async ({ database }) => {
  const admin = new Repairs()
  const repair = async (): Promise<void> => {
    while (!JSON.stringify(await admin.nodes()).includes('kubernetes.io/shutdown'))
      await delay(1000)
    await delay(5000)
    await admin.lab(`capacity ${A} on`)
    await admin.startInstance()
  }
  await Promise.all([database.survive(A), repair()])
})

ended(
  'cordon',
  ['cordon-zone', 'delete-pod'],
  ({ faults }) => faults.cordonZone(A),
  async (tools, { expectedReasons: reasons }) => {
    await tools.pod.delete()
    await uncordon(tools)
    await tools.expect(tools.pod).toStayPending({ reasons, holdSeconds: 15 })
  },
)
