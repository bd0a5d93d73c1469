import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { z } from 'zod'
import { isPodReady } from '../../lib/cluster/kube/pod-state.ts'
import { readPlacement } from '../../lib/cluster/probes/placement.ts'
import { shippedManifests } from '../../lib/runner/project/manifests.ts'
import { until } from '../../lib/base/std/poll.ts'
import { labKubectl } from './lab-kubectl.ts'
import { CONTEXTS, type NewEksCluster } from './new-eks-cluster.ts'

export const SHOP = 'shop'

export interface UsersSetup {
  /** A folder of manifests/. */
  readonly setup: string
  /** As survey prints it. */
  readonly name: string
  readonly servers: string
  /** Kinds besides Kubernetes' own whose specs must stay. */
  readonly kinds: readonly string[]
  /** Runs psql in a server's container, with the SQL in `$0`. */
  readonly psql: string
}

/** Names that zonefall uses in its own deployments, and one that looks like another run's data. */
const SCHEMAS = ['public', 'test', 'zonefall', 'zonefall_20200101_000000_aaaa']

const objectsSchema = z.object({
  items: z.array(
    z.object({
      kind: z.string(),
      metadata: z.object({ name: z.string(), uid: z.string(), generation: z.int().optional() }),
      spec: z.unknown().optional(),
      data: z.unknown().optional(),
    }),
  ),
})

/** A PostgreSQL that its owner deploys and reads with kubectl, without zonefall. */
export class UsersDatabase {
  readonly #lab: NewEksCluster
  readonly #setup: UsersSetup

  constructor(lab: NewEksCluster, setup: UsersSetup) {
    this.#lab = lab
    this.#setup = setup
  }

  async kubectl(...args: readonly string[]): Promise<string> {
    const kubectl = await labKubectl()
    const options = { cwd: this.#lab.dir, env: { ...process.env, ...this.#lab.env } }
    return (await promisify(execFile)(kubectl, ['--context', CONTEXTS.admin, ...args], options))
      .stdout
  }

  /** With one pod of CloudNativePG, nobody would promote a standby while that pod's zone is lost. */
  async spreadOperator(): Promise<void> {
    const operator = ['-n', 'cnpg-system', 'deployment/cnpg-controller-manager']
    await this.kubectl('scale', ...operator, '--replicas', '3')
    await this.kubectl('rollout', 'status', ...operator)
  }

  async deploy(): Promise<void> {
    await this.kubectl('create', 'namespace', SHOP)
    await this.kubectl('-n', SHOP, 'apply', '-f', shippedManifests(this.#setup.setup))
    await this.awaitReady()
    const statements = SCHEMAS.map(
      (schema) => `CREATE SCHEMA IF NOT EXISTS ${schema};
        CREATE TABLE ${schema}.sets AS SELECT id, md5(random()::text) FROM generate_series(1, 500) id;`,
    )
    await this.#sql(await this.#primary(), statements.join(''))
  }

  async awaitReady(): Promise<void> {
    await until(
      { what: 'three Ready servers', budget: 'statefulSetReady', intervalMs: 2000 },
      async () => {
        const ready = await this.#servers()
        return ready.length === 3 || ready
      },
    )
  }

  async primaryZone(): Promise<string> {
    return (await readPlacement(this.#lab.admin, SHOP, await this.#primary()))?.zone ?? ''
  }

  /** The schemas, tables, databases, roles and checksums of rows on each Ready server. */
  async contents(): Promise<string[]> {
    const sums = SCHEMAS.map(
      (schema) =>
        `SELECT '${schema} ' || count(*) || ' ' || md5(string_agg(t::text, '' ORDER BY id)) FROM ${schema}.sets t`,
    )
    const query = [
      "SELECT nspname::text FROM pg_namespace WHERE nspname !~ '^pg_'",
      "SELECT schemaname || '.' || relname FROM pg_stat_user_tables",
      'SELECT datname::text FROM pg_database',
      "SELECT rolname::text FROM pg_roles WHERE rolname !~ '^pg_'",
      'SELECT setconfig::text FROM pg_db_role_setting',
      ...sums,
    ].join(' UNION ALL ')
    return Promise.all((await this.#servers()).map((pod) => this.#sql(pod, `${query} ORDER BY 1`)))
  }

  /** The UIDs and specs of everything in the namespace except pods, and of the volumes. */
  async objects(): Promise<z.infer<typeof objectsSchema>['items']> {
    const kinds = ['sts,deploy,pvc,pv,svc,cm,secret,pdb,netpol', ...this.#setup.kinds].join(',')
    return objectsSchema.parse(
      JSON.parse(await this.kubectl('-n', SHOP, 'get', kinds, '-o', 'json')),
    ).items
  }

  async #servers(): Promise<string[]> {
    const query = { namespace: SHOP, labelSelector: this.#setup.servers }
    const { items } = await this.#lab.admin.core.listNamespacedPod(query)
    return items.filter((pod) => isPodReady(pod)).map(({ metadata }) => metadata?.name ?? '')
  }

  async #primary(): Promise<string> {
    for (const pod of await this.#servers()) {
      if ((await this.#sql(pod, 'SELECT pg_is_in_recovery()')).trim() === 'f') return pod
    }
    throw new Error('There is no primary.')
  }

  #sql(pod: string, sql: string): Promise<string> {
    return this.kubectl(
      '-n',
      SHOP,
      'exec',
      pod,
      '-c',
      'postgres',
      '--',
      'sh',
      '-c',
      this.#setup.psql,
      sql,
    )
  }
}
