import type { Ec2Context } from '../context.ts'
import { releaseAddresses } from '../network-interfaces/network-interface.ts'
import { assignPublicAddress, reachesInternet } from '../network/public-address.ts'
import { releaseVolume } from '../volumes/attachment-lifecycle.ts'
import { attachedTo } from '../volumes/volume.ts'
import { forgetVolume } from '../volumes/volume-lifecycle.ts'
import { type Instance, type PowerDown, setInstanceState, type StateReason } from './instance.ts'

/** EC2 cuts the power if an OS hasn't shut down after about four minutes. */
const ORDERLY_SHUTDOWN_LIMIT_MS = 240_000

/** Powers on a new instance after its volumes are created. If that fails, it is `terminated`. */
export function beginLaunch(
  context: Ec2Context,
  instance: Instance,
  volumes: readonly Promise<boolean>[],
): void {
  queue(context, instance, 'launch', async () => {
    const [ready] = await Promise.all([Promise.all(volumes), context.delay('launchInstance')])
    if (instance.state.name !== 'pending') return
    try {
      if (ready.includes(false)) throw new Error('Not all of its volumes could be made.')
      instance.machine = 'unknown'
      instance.wentOff = false
      await context.machines.launch(specOf(instance))
      instance.machine = 'on'
    } catch (error) {
      // If it is no longer `pending`, a caller has terminated it meanwhile. That call cleans up.
      if (instance.state.name === 'pending') {
        await destroy(context, instance)
        if ((instance.state.name as string) === 'pending') {
          markTerminated(context, instance, serverError(context, 'Internal error on launch'))
        }
      }
      throw error
    }
    markRunning(context, instance)
  })
}

/**
 * Powers a stopped instance on again. If that fails, it is `stopped`.
 *
 * @param canUseDisks false if EC2 can't use the keys of its disks for the caller
 */
export function beginStart(context: Ec2Context, instance: Instance, canUseDisks: boolean): void {
  assignPublicAddress(context, instance)
  setInstanceState(context, instance, { name: 'pending', launch: false })
  instance.launchTimeMs = context.clock.now()
  queue(context, instance, 'start', async () => {
    await context.delay('startInstance')
    if (instance.state.name !== 'pending') return
    if (!canUseDisks) {
      setInstanceState(context, instance, { name: 'stopped' }, KEY_REFUSED)
      return
    }
    await powerOn(context, instance)
    markRunning(context, instance)
  })
}

/** Source: API reference, StateReason. */
const KEY_REFUSED: StateReason = {
  code: 'Client.InternalError',
  message: 'Client.InternalError: Client error on launch',
  transition: '',
}

/** Stops an instance; `power-off` skips the shutdown of its OS. */
export function beginStop(context: Ec2Context, instance: Instance, how: PowerDown): void {
  setInstanceState(context, instance, { name: 'stopping' }, userReason(context, 'shutdown'))
  queueStop(context, instance, how)
}

/** Cuts the power of an instance that is `stopping` but needs too long. */
export function hurryStop(context: Ec2Context, instance: Instance): void {
  if (instance.hurry === undefined) queueStop(context, instance, 'power-off')
  else instance.hurry()
}

function queueStop(context: Ec2Context, instance: Instance, how: PowerDown): void {
  queue(context, instance, 'stop', async () => {
    await Promise.all([powerDown(context, instance, how), context.delay('stopInstance')])
    if (instance.state.name !== 'stopping') return
    setInstanceState(context, instance, { name: 'stopped' }, instance.reason)
  })
}

/** Shuts an instance down and powers it on again. As on EC2, it is `running` all the time. */
export function beginReboot(context: Ec2Context, instance: Instance): void {
  if (instance.rebooting) return
  instance.rebooting = true
  queue(context, instance, 'reboot', async () => {
    try {
      if (instance.state.name !== 'running') return
      await powerDown(context, instance, 'orderly')
      // If a caller has stopped it meanwhile, it stays off.
      if ((instance.state.name as string) === 'running') await powerOn(context, instance)
    } finally {
      instance.rebooting = false
    }
    noticeDeath(context, instance)
  })
}

/** Powers an instance off, releases its volumes, and removes the machine. */
export function beginTerminate(
  context: Ec2Context,
  instance: Instance,
  how: PowerDown,
  reason: StateReason = userReason(context, 'shutdown'),
): void {
  setInstanceState(context, instance, { name: 'shutting-down' }, reason)
  if (how === 'power-off') instance.hurry?.()
  queue(context, instance, 'terminate', async () => {
    await Promise.all([powerDown(context, instance, how), context.delay('terminateInstance')])
    await destroy(context, instance)
    markTerminated(context, instance, reason)
  })
}

/** Handles a machine that went off by itself, because its OS shut down or it crashed. */
export function machineWentOff(context: Ec2Context, instance: Instance): void {
  // In every other state, other code is already working on the machine. It checks `wentOff` after
  // it has powered the machine on.
  instance.wentOff = true
  if (instance.state.name === 'running' && !instance.rebooting) noticeDeath(context, instance)
}

/** Stops or terminates an instance that should be running if its machine went off meanwhile. */
function noticeDeath(context: Ec2Context, instance: Instance): void {
  if (!instance.wentOff || instance.state.name !== 'running') return
  instance.wentOff = false
  instance.machine = 'off'
  const message = 'Client.InstanceInitiatedShutdown: Instance initiated shutdown'
  const reason = { code: 'Client.InstanceInitiatedShutdown', message, transition: '' }
  if (instance.shutdownBehavior === 'terminate') {
    beginTerminate(context, instance, 'power-off', reason)
    return
  }
  setInstanceState(context, instance, { name: 'stopping' }, reason)
  queueStop(context, instance, 'power-off')
}

function queue(
  context: Ec2Context,
  instance: Instance,
  verb: string,
  work: () => Promise<void>,
): void {
  instance.work = context.background.run(`${verb} ${instance.id}`, instance.work, work)
}

async function powerOn(context: Ec2Context, instance: Instance): Promise<void> {
  instance.wentOff = false
  try {
    await context.machines.powerOn(instance.id, {
      hasInternet: reachesInternet(instance),
      isReboot: instance.state.name === 'running',
    })
    instance.machine = 'on'
  } catch (error) {
    const { name } = instance.state
    if (name === 'pending' || name === 'running') {
      const reason = serverError(context, 'Internal error on launch')
      setInstanceState(context, instance, { name: 'stopped' }, reason)
    }
    throw error
  }
}

/**
 * Turns the machine off, and resolves when it is off. If an orderly shutdown takes too long, this
 * cuts the power.
 */
async function powerDown(context: Ec2Context, instance: Instance, how: PowerDown): Promise<void> {
  if (instance.machine !== 'on') return
  const lateMs = context.latencyMs('reachMachine')
  let isCut = how === 'power-off'
  if (lateMs > 0) {
    instance.hurry = () => (isCut = true)
    await context.background.wait(lateMs)
    instance.hurry = undefined
  }
  if (isCut || !(await shutDown(context, instance))) {
    await context.machines.powerOff(instance.id)
  }
  instance.machine = 'off'
}

/** Shuts the machine down. Returns false if it did not go off, or not soon enough. */
async function shutDown(context: Ec2Context, instance: Instance): Promise<boolean> {
  const hurried = Promise.withResolvers<void>()
  instance.hurry = hurried.resolve
  let off = false
  const shutdown = async (): Promise<void> => {
    try {
      await context.machines.shutDown(instance.id)
      off = true
    } catch (error) {
      context.log(`shutdown of ${instance.id} failed: ${String(error)}`)
    }
  }
  try {
    const over = Promise.race([shutdown(), hurried.promise])
    await context.background.waitOr(ORDERLY_SHUTDOWN_LIMIT_MS, over)
  } finally {
    instance.hurry = undefined
  }
  return off
}

async function destroy(context: Ec2Context, instance: Instance): Promise<void> {
  if (instance.machine === 'unknown') {
    await context.machines.powerOff(instance.id).catch(() => {})
  }
  const data = attachedTo(context, instance.id).filter(({ attachment }) => !attachment.root)
  await Promise.all(data.map(({ volume }) => releaseVolume(context, volume)))
  if (instance.machine !== 'absent') {
    try {
      await context.machines.destroy(instance.id)
    } catch (error) {
      // The machine is off and has no volumes, so for callers of the API it is gone.
      context.log(`removing ${instance.id} failed: ${String(error)}`)
    }
    instance.machine = 'absent'
  }
}

function markRunning(context: Ec2Context, instance: Instance): void {
  if (instance.state.name !== 'pending') return
  const initializingMs = context.latencyMs('statusChecks')
  const sinceMs = context.clock.now()
  setInstanceState(context, instance, { name: 'running', sinceMs, initializingMs })
  noticeDeath(context, instance)
}

function markTerminated(context: Ec2Context, instance: Instance, reason: StateReason): void {
  // The root disk goes in the same step, so that no other state is seen without it.
  for (const { volume, attachment } of attachedTo(context, instance.id)) {
    if (attachment.root) forgetVolume(context, volume)
  }
  releaseAddresses(instance)
  const sinceMs = context.clock.now()
  setInstanceState(context, instance, { name: 'terminated', sinceMs }, reason)
}

function userReason(context: Ec2Context, what: string): StateReason {
  return {
    code: 'Client.UserInitiatedShutdown',
    message: `Client.UserInitiatedShutdown: User initiated ${what}`,
    transition: `User initiated (${timestamp(context)})`,
  }
}

function serverError(context: Ec2Context, what: string): StateReason {
  return {
    code: 'Server.InternalError',
    message: `Server.InternalError: ${what}`,
    transition: `Server.InternalError (${timestamp(context)})`,
  }
}

/** `2026-01-02 03:04:05 GMT` */
const timestamp = (context: Ec2Context): string =>
  `${new Date(context.clock.now()).toISOString().slice(0, 19).replace('T', ' ')} GMT`

const specOf = (instance: Instance) => ({
  instanceId: instance.id,
  zone: instance.subnet.zone.name,
  subnetId: instance.subnet.id,
  privateIp: instance.privateIp,
  privateDnsName: instance.privateDnsName,
  instanceType: instance.type.name,
  imageId: instance.imageId,
  userData: instance.userData,
})
