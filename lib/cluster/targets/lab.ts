import { type ChildProcess, spawn } from 'node:child_process'
import { createInterface } from 'node:readline'
import { z } from 'zod'
import { LabError, PreflightError } from '../../base/model/errors.ts'
import type { LabShape } from '../../base/model/lab-shape.ts'
import { ownModule } from '../../base/std/installation.ts'
import { within } from '../../base/std/poll.ts'
import { describeEks } from './eks.ts'
import { CAPABILITIES, targetSchema } from '../../base/model/target.ts'
import type { StartedTarget, StartOptions, StepEvent, Target } from './target.ts'
import { watchDeaths } from './lab-deaths.ts'
import { makeLifeline, type Lifeline } from './lifeline.ts'

/** Among a lab's `images`, this also builds the image of the machines of a legacy ring. */
export const LEGACY_IMAGE = 'cassandra-3.11'

export interface LabTargetOptions {
  readonly namespace: string
  /** Leave the lab up at the end; it is then not tied to this process. */
  readonly keep: boolean
  readonly zones?: number
  /** In place of `zones`. A lab that is up keeps its own shape. */
  readonly shape?: LabShape
  /** `eks`: Kubernetes' own timers; `short`: node loss is noticed in seconds. */
  readonly timers?: 'eks' | 'short'
  /** Whether the lab also imitates what is slow on EKS, such as late faults and image pulls. */
  readonly unkind?: boolean
  readonly kubernetes?: string
  /** Without `kubernetes`: whether an older version will do, which need not be compiled. */
  readonly anyKubernetes?: boolean | undefined
  /** Path of the IAM policy for the lab's key; by default the key may do everything. */
  readonly iamPolicy?: string
  /** The same for the roles `zonefall-heal` and `zonefall-fis`, by name. */
  readonly rolePolicies?: Readonly<Record<string, string>>
  /**
   * Difficulties of the real EC2 that the lab imitates: `throttled` and `eventual`; default: none.
   */
  readonly ec2?: readonly ('throttled' | 'eventual')[]
  /** Images that the run needs and that the lab builds only on request. */
  readonly images?: readonly string[]
  /** The images of the user's manifests, which the lab pulls even if it can build them. */
  readonly givenImages?: readonly string[]
  /** The value of ZONEFALL_LAB_IMAGES for the lab. */
  readonly imageChoice?: string
  /** Whether NetworkPolicies are enforced; by default they have no effect. */
  readonly networkPolicy?: boolean
  /** The lab's name, if several run side by side; default: ZONEFALL_LAB, then `default`. */
  readonly name?: string
}

/** The lab's command line: the only way that lib/ reaches lab/. */
export const LAB_COMMAND = [process.execPath, ownModule('lab/cli/main.ts')] as const

/**
 * The answers of the lab's EC2 are at most a second old, and by default always current
 * (docs/concepts/limits.md).
 */
const LAB_BEHIND_MS = 3_000

/** The exit code with which the lab's command line reports that it has started nothing. */
export const REFUSED_EXIT = 3

/** What a run needs of the answer of `lab up --json` (lab/cli/up.ts). */
const labUpSchema = z.object({
  kubeconfig: z.string(),
  context: z.string(),
  region: z.string(),
  ec2Endpoint: z.string(),
  clusterArn: z.string(),
  accessKeyId: z.string(),
  secretAccessKey: z.string(),
  logs: z.string(),
  control: z.string(),
  images: targetSchema.shape.images,
  builds: targetSchema.shape.builds.unwrap(),
  differences: z.array(z.string()),
  hasShortTimers: z.boolean().default(false),
  setsCommitLogSync: z.boolean(),
  reused: z.boolean(),
})
type LabUp = z.infer<typeof labUpSchema>

const stepSchema = z.object({
  step: z.string(),
  state: z.enum(['begin', 'progress', 'end', 'fail']),
  text: z.string(),
  elapsedMs: z.number().optional(),
})
const failureSchema = z.object({
  error: z.string(),
  hint: z.string().optional(),
  log: z.string().optional(),
})

/**
 * The lab. A lab that is already up is used and left up. A lab that this run starts is tied to it
 * by a pipe: when the supervisor ends, for whatever reason, the lab ends too.
 */
export function labTarget(options: LabTargetOptions): Target {
  const name = options.name ?? process.env['ZONEFALL_LAB'] ?? 'default'
  return {
    kind: 'lab',
    lockKey: `lab ${name}`,
    start: (start) => startLab(options, [...LAB_COMMAND, '--name', name], start),
  }
}

async function startLab(
  options: LabTargetOptions,
  command: readonly string[],
  start: StartOptions,
): Promise<StartedTarget> {
  const [program = process.execPath, ...prefix] = command
  const args = [
    ...prefix,
    'up',
    '--json',
    ...(options.keep ? [] : ['--tied']),
    ...(options.zones === undefined ? [] : ['--zones', String(options.zones)]),
    ...(options.shape ? ['--shape', JSON.stringify(options.shape)] : []),
    ...(options.timers === undefined ? [] : ['--timers', options.timers]),
    ...(options.kubernetes === undefined ? [] : ['--kubernetes', options.kubernetes]),
    ...(options.anyKubernetes ? ['--any-kubernetes'] : []),
    ...(options.unkind ? ['--unkind'] : []),
    ...(options.iamPolicy === undefined ? [] : ['--iam-policy', options.iamPolicy]),
    ...Object.entries(options.rolePolicies ?? {}).flatMap((one) => [
      '--role-policy',
      one.join('='),
    ]),
    ...(options.ec2 === undefined ? [] : ['--ec2', options.ec2.join(',')]),
    ...(options.networkPolicy ? ['--network-policy'] : []),
    ...(options.images?.length ? ['--images', options.images.join(',')] : []),
    ...(options.givenImages?.length ? ['--pull', options.givenImages.join(',')] : []),
  ]
  // Its own process group, because only the supervisor must react to Ctrl-C on the terminal.
  const lifeline = makeLifeline()
  const env = {
    ...process.env,
    ...(options.imageChoice && { ZONEFALL_LAB_IMAGES: options.imageChoice }),
  }
  const child = spawn(program, args, {
    env,
    stdio: [lifeline.readEnd, 'pipe', 'pipe'],
    detached: true,
  })
  lifeline.handedOver()
  const stop = stopper(child, lifeline, command)
  const builds = new Set<string>()
  const onStep = (event: StepEvent): void => {
    if (event.id.startsWith('lab.artifact.') && event.state === 'begin') builds.add(event.id)
    else builds.delete(event.id)
    start.onStep(event)
  }
  try {
    const up = await within(
      { what: 'the lab to be up', owner: 'lab', budget: 'labUp', signal: start.signal },
      () => untilUp(child, { ...start, onStep }),
    )
    const { kubeconfig, context, region, ec2Endpoint: endpoint } = up
    const { accessKeyId, secretAccessKey, clusterArn, images, differences } = up
    const { clusterUid, description } = await describeEks({
      kubeconfig,
      context,
      namespace: options.namespace,
      aws: {
        region,
        endpoint,
        accessKeyId,
        secretAccessKey,
        clusterArn,
        answersBehindMs: LAB_BEHIND_MS,
      },
    })
    const watch = start.onDeath && watchDeaths(up, start.onDeath)
    return {
      clusterUid,
      owned: !up.reused && !options.keep,
      logsDir: up.logs,
      stop: async () => {
        watch?.[Symbol.dispose]()
        if (up.reused || options.keep) lifeline.release()
        else await stop()
      },
      description: {
        ...description,
        kind: 'lab',
        capabilities: CAPABILITIES.filter(
          (one) => one !== 'commit-log-sync' || up.setsCommitLogSync,
        ),
        images,
        builds: up.builds,
        differences,
        hasShortTimers: up.hasShortTimers,
        networkPolicies: options.networkPolicy === true,
      },
    }
  } catch (error) {
    lifeline.release()
    // Only the daemon watches the lifeline. Builds come before it, and end with their parent.
    if (builds.size > 0) kill(child)
    await ended(child).catch(() => kill(child))
    throw error
  }
}

/** Follows `lab up` to its last line on stdout, and reports its steps. */
async function untilUp(child: ChildProcess, { onStep, onProgress }: StartOptions): Promise<LabUp> {
  let lastError: string | undefined
  let lastOutput = ''
  const { stdout, stderr } = child
  if (!stdout || !stderr) throw new LabError('The lab was started without pipes.')
  createInterface({ input: stderr }).on('line', (line) => {
    const event = parse(stepSchema, line)
    if (event) {
      const { step, state, text, elapsedMs } = event
      const id = `lab.${step}`
      if (state === 'progress') onProgress?.({ id, text })
      else onStep({ id, text, state, ...(elapsedMs === undefined ? {} : { elapsedMs }) })
    } else if (line.trim() !== '') {
      lastError = line
    }
  })
  return new Promise((resolve, reject) => {
    createInterface({ input: stdout }).on('line', (line) => {
      lastOutput = line
      const up = parse(labUpSchema, line)
      if (up) resolve(up)
    })
    child.once('error', (error) =>
      reject(new LabError('The lab could not be started.', { cause: error })),
    )
    // `close` comes after the pipes are drained: the last line of stderr has been read by then.
    child.once('close', (code, signal) => {
      const failure = parse(failureSchema, lastError ?? '')
      const how = signal === null ? `exit code ${code}` : signal
      const seen = lastError ?? lastOutput
      const message = failure?.error ?? `The lab ended with ${how} before it was up: ${seen}`
      const RefusalOrError = code === REFUSED_EXIT ? PreflightError : LabError
      reject(
        new RefusalOrError(message, {
          hint: [failure?.hint, failure?.log && `The log is ${failure.log}.`]
            .filter(Boolean)
            .join(' '),
        }),
      )
    })
  })
}

/** Takes the lab down. The end of the lifeline does that already; `down` makes sure of it, and waits. */
function stopper(child: ChildProcess, lifeline: Lifeline, command: readonly string[]) {
  let stopped: Promise<void> | undefined
  const stop = async (): Promise<void> => {
    lifeline.release()
    await ended(child).catch(() => kill(child))
    const [program = process.execPath, ...args] = command
    const down = spawn(program, [...args, 'down'], { stdio: ['ignore', 'ignore', 'pipe'] })
    let text = ''
    down.stderr.on('data', (chunk: Buffer) => (text = (text + chunk.toString()).slice(-4000)))
    const code = await ended(down)
    if (code !== 0) {
      const failure = parse(failureSchema, text.trim().split('\n').at(-1) ?? '')
      throw new LabError(failure?.error ?? `The lab could not be taken down: ${text.trim()}`, {
        hint: failure?.hint ?? 'npx zonefall lab down tries again.',
      })
    }
  }
  return () => (stopped ??= stop())
}

/** Waits for a child's end. Returns its exit code, or null if a signal ended it. */
function ended(child: ChildProcess): Promise<number | null> {
  return within({ what: 'the lab to be down', owner: 'lab', budget: 'labDown' }, async () => {
    if (child.exitCode !== null || child.signalCode !== null) return child.exitCode
    return new Promise<number | null>((resolve, reject) => {
      child.once('close', resolve)
      child.once('error', reject)
    })
  })
}

function kill(child: ChildProcess): number {
  child.kill('SIGKILL')
  return -1
}

function parse<T>(schema: z.ZodType<T>, line: string): T | undefined {
  try {
    return schema.safeParse(JSON.parse(line)).data
  } catch {
    return undefined
  }
}
