import { defineJob, type Pod, scenario, type ScenarioFixtures } from '../../fixtures/index.ts'
import { NODE_IMAGE } from '../../lib/cluster/manifests/root-pod.ts'

/** What to ask a server. Bytes are for the databases that have neither `query` nor `command`. */
type Question =
  | { readonly query: string }
  | { readonly command: string[] | Record<string, unknown> }
  | { readonly port: number; readonly bytes: Buffer }

const TIMEOUT_SECONDS = 3
const ASK = `
const { HOST, PORT, HEX } = process.env
const end = (said) => { console.log(said); process.exit() }
require('net').connect(PORT, HOST).on('data', () => end('answered')).write(HEX, 'hex')
setTimeout(end, ${TIMEOUT_SECONDS * 1000}, 'silent')`
const askJob = defineJob({ name: 'ask', image: NODE_IMAGE, command: ['node', '-e', ASK] })

/** Connects now, because a server may have a process for each connection. */
async function prepareQuestion(
  { database, runJob }: Pick<ScenarioFixtures, 'database' | 'runJob'>,
  pod: Pod,
  question: Question,
): Promise<() => Promise<boolean>> {
  if ('bytes' in question) {
    const env = {
      HOST: pod.placement.ip!,
      PORT: String(question.port),
      HEX: question.bytes.toString('hex'),
    }
    return async () => (await runJob(askJob, { env })).output.includes('answered')
  }
  const options = { pod, timeoutSeconds: TIMEOUT_SECONDS }
  const session = await database.connect(options)
  return async () => {
    const answers = await Promise.allSettled(
      'query' in question
        ? [session.query(question.query), database.query(question.query, [], options)]
        : [session.command(question.command), database.command(question.command, options)],
    )
    return answers.some(({ status }) => status === 'fulfilled')
  }
}

/** Declares the scenario that pauses and kills a server of the file's setup. */
export function signals(question: Question): void {
  scenario(
    'both',
    {
      title: 'a paused server answers nothing, and a killed one starts anew',
      faults: ['pause-process', 'kill-process'],
      jobs: 'bytes' in question ? [askJob] : [],
    },
    async ({ database, runJob, kubernetes, faults, expect, check }) => {
      const pod = (await database.pods()).at(-1)!
      const answers = await prepareQuestion({ database, runJob }, pod, question)
      expect(await answers()).toBe(true)
      const pause = await faults.pauseProcess(pod)
      expect(await answers()).toBe(false)
      await pause.heal()
      await check('the server answers again', answers)

      const kill = await faults.killProcess(pod)
      await kill.heal()
      const { status } = await kubernetes.get('Pod', pod.name)
      const container = status?.containerStatuses?.find(({ name }) => name === kill.plan.container)
      // The samples don't share their PID namespace, so no process outlives its container.
      expect(container?.lastState?.terminated).toMatchObject({
        containerID: pause.plan.containerId,
        exitCode: 137,
      })
      await check('the new server answers', answers)
    },
  )
}
