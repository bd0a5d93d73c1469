import type { V1Container, V1Volume } from '@kubernetes/client-node'
import type { SqlFailure } from '../sql/pod-connection.ts'
import { LOGIN_FOLDER, loginMount } from '../../traffic/driver/login/login-files.ts'
import type { DatabaseLogin } from '../../traffic/driver/login/login.ts'
import { errorNumberIn, failureOfNumber } from './driver/sql-failure.ts'
import { applyObjects } from '../../cluster/manifests/apply.ts'
import { execInPod } from '../../cluster/kube/streams/exec.ts'
import { manifestsInScope } from '../../cluster/manifests/transform/in-scope.ts'
import { isPodReady } from '../../cluster/kube/pod-state.ts'
import type { DatabaseAccess } from '../../base/model/database-access.ts'
import { budgetMs } from '../../base/std/budgets.ts'
import { until, WaitTimeoutError } from '../../base/std/poll.ts'
import type { ScenarioContext } from '../../runner/scenario/context.ts'
import type { Deployment } from '../../runner/scenario/deployment/deployment.ts'
import { ownPod } from '../../cluster/manifests/own-pod.ts'

/** The tutorial's name for the client's pod. */
const NAME = 'mysql-client'
const CONNECT_TIMEOUT_SECONDS = 5

/** The result of a client's statement. `said` is the program's message about a failure. */
export type ClientAnswer =
  | { readonly ok: true; readonly lines: readonly string[] }
  | { readonly ok: false; readonly failure: SqlFailure; readonly said: string }

/**
 * The tutorial's `mysql-client`: a pod with the database's image. It reaches the database by the
 * names that applications use, such as the address of a Service. The harness itself can't reach
 * those.
 */
export class MySqlClient {
  readonly #context: ScenarioContext
  readonly #namespace: string
  /** The program's options that must come before all others. */
  readonly #options: readonly string[]

  /**
   * Starts the pod. It is deleted with the scenario.
   *
   * @param outOf a zone that the pod must not be in, because the zone is about to be lost
   */
  static async start(
    context: ScenarioContext,
    deployment: Deployment,
    outOf?: string,
  ): Promise<MySqlClient> {
    const { cluster, journal, timeline, target } = context.run
    const { namespace } = deployment.workload
    const image = await deployment.image()
    const login = mysqlClientLogin(deployment.access, await deployment.login())
    const metadata = { name: NAME, namespace, labels: context.faultContext.labels }
    const spec = {
      restartPolicy: 'Never',
      terminationGracePeriodSeconds: 0,
      ...(outOf === undefined ? {} : { affinity: affinityOutOf(outOf) }),
      containers: [{ name: NAME, image, args: ['sleep', 'infinity'], ...login.container }],
      volumes: [...login.volumes],
    }
    const pod = ownPod(metadata, spec, target)
    return timeline.span('step', { subject: `pod/${NAME}`, text: 'start a client' }, async () => {
      const objects = manifestsInScope([{ object: pod, origin: 'the scenario' }], target.scope)
      await applyObjects(cluster, journal, objects, { namespace, scope: 'scenario' })
      await until({ what: `pod ${NAME} to be Ready`, budget: 'podReady' }, async () => {
        const found = await cluster.core.readNamespacedPod({ namespace, name: NAME })
        return isPodReady(found) || (found.status?.phase ?? 'no phase')
      })
      return new MySqlClient(context, namespace, login.options)
    })
  }

  private constructor(context: ScenarioContext, namespace: string, options: readonly string[]) {
    this.#context = context
    this.#namespace = namespace
    this.#options = options
  }

  /** Runs statements on a new connection with a host, as `mysql -h HOST -e …` does. */
  async run(host: string, statements: string): Promise<ClientAnswer> {
    return this.#mysql(['mysql', ...this.#options, ...optionsFor(host), '-e', statements])
  }

  /** Runs a statement this many times, each time on a new connection. Returns all its lines. */
  async runOften(host: string, statement: string, times: number): Promise<ClientAnswer> {
    const mysql = ['mysql', ...this.#options, ...optionsFor(host)]
    const script = `set -e; sql=$1; shift; for i in $(seq ${times}); do "$@" -e "$sql"; done`
    return this.#mysql(['bash', '-c', script, 'often', statement, ...mysql])
  }

  async #mysql(command: readonly string[]): Promise<ClientAnswer> {
    try {
      const { stdout, stderr, exitCode } = await execInPod(this.#context.run.cluster, {
        namespace: this.#namespace,
        pod: NAME,
        container: NAME,
        command,
        timeoutMs: budgetMs('exec'),
      })
      if (exitCode === 0) return { ok: true, lines: stdout.split('\n').filter(Boolean) }
      const said = stderr.trim() || `exit code ${exitCode}`
      return { ok: false, failure: failureOfNumber(errorNumberIn(said)), said }
    } catch (error) {
      if (!(error instanceof WaitTimeoutError)) throw error
      return { ok: false, failure: 'no-answer', said: error.message }
    }
  }
}

function affinityOutOf(zone: string) {
  const matchExpressions = [
    { key: 'topology.kubernetes.io/zone', operator: 'NotIn', values: [zone] },
  ]
  return {
    nodeAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [{ matchExpressions }] },
    },
  }
}

function optionsFor(host: string): string[] {
  return [
    '--batch',
    '--skip-column-names',
    `--connect-timeout=${CONNECT_TIMEOUT_SECONDS}`,
    `--host=${host}`,
  ]
}

/** The settings with which the program `mysql` in a pod logs in. */
interface MySqlClientLogin {
  readonly container: Pick<V1Container, 'env' | 'volumeMounts'>
  readonly volumes: readonly V1Volume[]
  /** Options on its command line. A password must not be there, because everybody could see it. */
  readonly options: readonly string[]
}

/**
 * The settings for the program `mysql`. It takes the password from its environment, which
 * Kubernetes fills from the Secret. It compares certificates only with the name that it connects
 * to. Therefore the `serverName` of the settings is ignored, and only the CA's signature is
 * checked.
 */
function mysqlClientLogin(access: DatabaseAccess, login: DatabaseLogin): MySqlClientLogin {
  const { credentials, tls } = access
  const { sources } = loginMount(tls ? { tls } : {})
  const username = login.credentials?.username
  const file = (option: string, name: string): string => `--${option}=${LOGIN_FOLDER}/${name}`
  const hasCertificate = tls?.certKey !== undefined
  return {
    container: {
      ...(credentials
        ? {
            env: [
              {
                name: 'MYSQL_PWD',
                valueFrom: {
                  secretKeyRef: { name: credentials.secret, key: credentials.passwordKey },
                },
              },
            ],
          }
        : {}),
      ...(tls
        ? { volumeMounts: [{ name: 'login', mountPath: LOGIN_FOLDER, readOnly: true }] }
        : {}),
    },
    volumes: tls ? [{ name: 'login', projected: { sources: [...sources] } }] : [],
    options: [
      ...(username === undefined ? [] : [`--user=${username}`]),
      ...(tls ? ['--ssl-mode=VERIFY_CA', file('ssl-ca', 'ca.crt')] : []),
      ...(hasCertificate ? [file('ssl-cert', 'tls.crt'), file('ssl-key', 'tls.key')] : []),
    ],
  }
}
