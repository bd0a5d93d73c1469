import { z } from 'zod'
import { egressRuleSchema } from '../../base/model/egress.ts'
import { acceptedSchema } from './accept.ts'
import { ownPodsSetting } from './own-pods.ts'
import type { AccessBySystem } from '../../base/model/database-access.ts'
import { FAULT_NAMES } from '../../base/model/scenario.ts'
import { consistencySchema, replicationSchema } from '../../base/model/cassandra-settings.ts'
import { DEFAULT_RULES, type SafetyRules } from '../../base/model/safety-rules.ts'
import { applicationRequests, checkApplication, headerName } from './application.ts'
import { definitionsSchema, setupName } from './definitions.ts'
import { statementsSchema } from '../../base/model/statements.ts'
import { DEFAULT_VERSION, LAB_VERSIONS } from '../../base/model/kubernetes-version.ts'
import { parseSize, SIZE_EXPECTED } from '../../base/model/fill.ts'
import { rateSchema } from '../../base/model/rate.ts'
import { loadFileSchema } from '../../base/model/load.ts'

/** A name that Kubernetes accepts for objects. */
const objectName = z
  .string()
  .regex(/^[a-z0-9]([-a-z0-9.]{0,251}[a-z0-9])?$/, 'is not a valid name in Kubernetes')

const pattern = z.string().refine((text) => {
  try {
    return new RegExp(text, 'i') instanceof RegExp
  } catch {
    return false
  }
}, 'is not a regular expression')

const duration = z
  .string('must be a time like 90s, 20m or 2h')
  .regex(/^(?!0+(\.0+)?[smh])\d+(\.\d+)?[smh]$/)

const NO_RPO = 'must be 0, or a time like 10s'

const NO_FACTOR = 'must be a number of at least 1, such as 1.5 for half as much again as your rate'
const NO_P99 = 'must be a time like 50ms or 1.5s'

const service = z
  .string()
  .regex(/^[a-z0-9]([-a-z0-9]*[a-z0-9])?(:\d{1,5})?$/, 'is not the name of a Service, or NAME:PORT')

const secretKey = z.string().regex(/^[-._a-zA-Z0-9]{1,253}$/, 'is not a valid key of a Secret')

/**
 * Settings only name Secrets and never contain them. A Secret of type kubernetes.io/basic-auth has
 * these keys.
 */
const credentials = z.strictObject({
  /** The Secret's name. */
  secret: objectName,
  /** The user's name itself, if the Secret holds only a password. */
  username: z.string().min(1).exactOptional(),
  usernameKey: secretKey.default('username'),
  passwordKey: secretKey.default('password'),
  /** The key of a helper's own password, such as that of Sentinel or JMX. */
  helperPasswordKey: secretKey.exactOptional(),
  /** The database to log in to. */
  database: z.string().min(1).exactOptional(),
})

const tls = z
  .strictObject({
    /** A Secret with the keys that cert-manager uses. */
    secret: objectName,
    /** Key of the certificate of the CA that signed the server's certificate. */
    caKey: secretKey.default('ca.crt'),
    /** The key of the client's own certificate, if the server asks for one, such as `tls.crt`. */
    certKey: secretKey.exactOptional(),
    /** The key of that certificate's private key, such as `tls.key`. */
    keyKey: secretKey.exactOptional(),
    /**
     * The name that the server's certificate must be for. Without it, every certificate from the CA
     * is accepted.
     */
    serverName: z.string().min(1).exactOptional(),
  })
  .refine(({ certKey, keyKey }) => (certKey === undefined) === (keyKey === undefined), {
    message: 'needs certKey and keyKey together, or neither',
  })

const LABEL_WORD = '[a-zA-Z0-9]([-._a-zA-Z0-9]{0,61}[a-zA-Z0-9])?'
const labels = z.record(
  z.string().regex(new RegExp(`^([-.a-z0-9]{1,253}/)?${LABEL_WORD}$`), 'is not the key of a label'),
  z.string().regex(new RegExp(`^(${LABEL_WORD})?$`), 'is not the value of a label'),
)

const application = z
  .strictObject({
    ...applicationRequests,
    /** The Secret's key that holds each header's whole value. */
    headers: z
      .record(headerName, z.strictObject({ secret: objectName, key: secretKey }))
      .exactOptional(),
    /** Required with `https`. */
    tls: tls.exactOptional(),
  })
  .superRefine(checkApplication)

const database = z.strictObject({
  /** Which database it is, such as `postgresql`. By default, the manifests tell. */
  database: z.string().exactOptional(),
  /** The path of your manifests or Helm chart, or a list of paths, which may name schema files too. */
  manifests: z
    .union([z.string(), z.array(z.string()).min(1)], 'must be a path or a list of paths')
    .exactOptional(),
  /** Files with values, if `manifests` is a Helm chart. A later file overrides an earlier one. */
  values: z.array(z.string().min(1)).exactOptional(),
  /** A database that already runs: `NAMESPACE/NAME` or `NAMESPACE/SELECTOR`. */
  existing: z.string().min(1).exactOptional(),
  /**
   * A running database, named like `existing`, whose copy the lab tests. `manifests` then adds
   * objects.
   */
  copyOf: z.string().min(1).exactOptional(),
  /** For the database's driver, such as the write concern. */
  options: z.record(z.string(), z.json()).exactOptional(),
  /** More labels for the clients' pods, so that NetworkPolicies let them in. */
  clientLabels: labels.exactOptional(),
  /** What the deployed pods [may reach](../concepts/safety.md#what-deployed-pods-can-reach) beyond the test. */
  egress: z.array(egressRuleSchema).exactOptional(),
  /** Deploys the manifests even where no NetworkPolicy keeps their pods away from live data. */
  allowUnisolated: z.boolean().exactOptional(),
  /** A Secret with the clients' user and password. */
  credentials: credentials.exactOptional(),
  /** A Secret with the clients' certificates. */
  tls: tls.exactOptional(),
  /** The servers' port for clients, if the database runs already or an operator makes it. */
  port: z.int().min(1).max(65_535).exactOptional(),
  /** The Service for writes, as `NAME` or `NAME:PORT`. By default, the run finds one. */
  writesTo: service.exactOptional(),
  /** The Service for reads. By default, it is the one for writes. */
  readsFrom: service.exactOptional(),
  /** Cassandra: the consistency level that applications use. */
  consistency: consistencySchema.meta({ default: 'QUORUM' }).exactOptional(),
  /** Cassandra: the replication factor of keyspaces that the manifests don't create, as in CQL. */
  replication: replicationSchema.exactOptional(),
  /** The file of [your own load](../scenarios/own-load.md). The run must deploy the database. */
  load: loadFileSchema.exactOptional(),
  /** A [short form](loads.md#statements) of `load`. */
  statements: statementsSchema.exactOptional(),
  /** The operations a second of all zones together, for a test with [your real load](../guides/real-load.md). */
  rate: rateSchema.exactOptional(),
  /** Searches for [the headroom](../guides/real-load.md#the-headroom), as `--headroom` does. */
  headroom: z.boolean().exactOptional(),
  /** How much data [fills the database](../guides/real-load.md#the-size) before the first fault, such as `2Gi`. */
  size: z
    .string(SIZE_EXPECTED)
    .refine((text) => parseSize(text) !== undefined, SIZE_EXPECTED)
    .exactOptional(),
  /** The service that uses the database. Clients call it too, and it must survive as well. */
  application: application.exactOptional(),
})

/**
 * The schema of a `zonefall.config.ts`. Every setting is optional. Unknown ones are refused, so
 * that a typing error does not switch a guard off.
 *
 * The reference is made from this schema and its comments. A `default` in `meta` is only for that
 * page: the code that reads the setting applies it, because a flag may come first.
 */
export const settingsSchema = z.strictObject({
  /** The target of commands without `--target`. */
  target: z.enum(['lab', 'kubeconfig', 'eks']).meta({ default: 'lab' }).exactOptional(),
  /** The kubeconfig's path. By default, `KUBECONFIG` or `~/.kube/config`. */
  kubeconfig: z.string().exactOptional(),
  /** The only context that `--context` may name. That flag stays required. */
  context: z.string().exactOptional(),
  /** The only cluster allowed behind the context. */
  cluster: z
    .strictObject({
      name: z.string().exactOptional(),
      region: z.string().exactOptional(),
      /** The AWS account's 12 digits. */
      account: z
        .string()
        .regex(/^\d{12}$/, 'must be 12 digits in quotes')
        .exactOptional(),
    })
    .exactOptional(),
  /** The AWS profile, if it is not the one in AWS_PROFILE or the context's. */
  profile: z.string().exactOptional(),
  /** The node groups that runs may touch. By default, all that the consent names. */
  nodeGroups: z.array(z.string().min(1)).min(1).exactOptional(),
  /** An existing namespace for all that is deployed. By default, a run on a cluster creates its own. If it may not, it uses the one that `init` has set up. */
  namespace: objectName.max(63).exactOptional(),
  images: z
    .strictObject({
      /** A registry that has the images under the same names, such as `registry.example.com/mirror`. */
      mirror: z
        .string()
        .regex(/^[a-z0-9.-]+(:\d+)?(\/[a-z0-9._/-]+)?$/, 'must be like registry.example.com/mirror')
        .exactOptional(),
      /**
       * A Secret of type `kubernetes.io/dockerconfigjson`. It must be in `namespace` if you set
       * that, and else in `zonefall`.
       */
      pullSecret: objectName.exactOptional(),
    })
    .exactOptional(),
  /**
   * Whether the lab pulls your manifests' real images or uses its own builds. `auto` pulls, and
   * falls back on those builds.
   */
  labImages: z.enum(['auto', 'real', 'own']).meta({ default: 'auto' }).exactOptional(),
  /** The lab's version. The default applies to your own manifests. Most samples take 1.34, which need not be compiled. */
  kubernetes: z
    .enum(
      LAB_VERSIONS,
      `expected one of '${LAB_VERSIONS.join("', '")}'; for another version, take the next newer one`,
    )
    .meta({ default: DEFAULT_VERSION })
    .exactOptional(),
  /** The operators that a run installs on the lab, in this order. */
  operators: z
    .array(
      z.strictObject({
        /** Manifests or a Helm chart. */
        path: z.string().min(1),
        /** Files with the chart's values. */
        values: z.array(z.string().min(1)).exactOptional(),
        /** By default, that of its Deployment, or else the database's. */
        namespace: objectName.max(63).exactOptional(),
        /** The Helm release's name. By default, that of the chart's folder. */
        name: objectName.exactOptional(),
      }),
    )
    .exactOptional(),
  /** Labels, annotations and resources for zonefall's own pods on a cluster. */
  pods: ownPodsSetting.exactOptional(),
  /** Databases that zonefall doesn't know by itself, each from `defineDatabase()`. */
  definitions: definitionsSchema.exactOptional(),
  /** Your setups. The scenarios of each are in `scenarios/NAME/`. */
  databases: z
    .record(
      setupName,
      database
        .refine(
          ({ load, statements }) => !load || !statements,
          'can have load or statements, but not both',
        )
        .refine(
          ({ manifests, existing }) => manifests === undefined || existing === undefined,
          'can have manifests or existing, but not both',
        )
        .refine(
          ({ copyOf, existing }) => copyOf === undefined || existing === undefined,
          'can have copyOf or existing, but not both',
        )
        .refine(
          ({ manifests, values }) => manifests !== undefined || values === undefined,
          'can have values only beside manifests',
        ),
    )
    .exactOptional(),
  /**
   * A Cassandra on EC2 instances, for the scenarios of migrations. They write to it, drain it and
   * restart it, so never name one that anybody needs.
   */
  legacy: z
    .strictObject({
      /** Their ids, one in each zone, in the order of the pods that will replace them. */
      instances: z.array(z.string().regex(/^i-[0-9a-f]+$/, 'is not the id of an instance')).min(1),
      /** Runs a command on an instance: `ssh ec2-user@{address} sudo`. */
      onInstance: z.string().min(1),
      /** The command that restarts the database there: `systemctl restart cassandra`. */
      restart: z.string().min(1),
      /** Folder of the database's files. */
      data: z.string().startsWith('/', 'must be an absolute path').default('/var/lib/cassandra'),
    })
    .exactOptional(),
  /**
   * The faults that runs may inject. By default, all that the consent allows. `patch-object` stands
   * for all custom faults.
   */
  faults: z
    .array(
      z.enum(FAULT_NAMES, {
        error: ({ input }) =>
          typeof input === 'object'
            ? "must be a fault's name. A custom fault belongs in the faults of its scenario"
            : undefined,
      }),
    )
    .exactOptional(),
  /** Limits for every fault. A scenario that exceeds them fails, even if all its checks pass. */
  goals: z
    .strictObject({
      /**
       * The longest downtime of writes, and of reads, such as `60s`. Without it, the test of each
       * zone allows 150 s.
       */
      rto: duration.exactOptional(),
      /**
       * Acknowledged writes from this time before a fault may be lost, such as `10s`. With `0`,
       * none may.
       */
      rpo: z
        .union([z.literal(0), z.string().regex(/^\d+(\.\d+)?[smh]$/, NO_RPO)], NO_RPO)
        .exactOptional(),
      /** The longest time from a heal until the returned servers have all earlier writes, such as `5m`. */
      catchUp: duration.exactOptional(),
      /** The highest p99 of the writes, and of the reads, during a fault and outside its failover, such as `50ms`. */
      p99: z
        .string(NO_P99)
        .regex(/^(?!0+(\.0+)?m?s)\d+(\.\d+)?m?s$/, NO_P99)
        .exactOptional(),
      /** So many times the stated rate must be carried without a zone, such as `1.5`. It turns on the search for [the headroom](../guides/real-load.md#the-headroom). */
      headroom: z.number(NO_FACTOR).min(1, NO_FACTOR).exactOptional(),
    })
    .exactOptional(),
  /**
   * The ids of high risks that don't make the verdict unknown, although no trial cleared them. It also takes
   * `unmeasured-goals`, `load-not-carried` and `not-caught-up`: see [verdicts](../concepts/verdict.md#allow-what-you-expect).
   */
  accept: z.array(acceptedSchema).exactOptional(),
  budgets: z
    .strictObject({
      /** A run that may cost more is refused. */
      usd: z.number().nonnegative().exactOptional(),
      /** After this time, such as `2h`, a run stops, undoes everything and reports. */
      timeLimit: duration.exactOptional(),
      /** How many nodes one fault may hit at once. */
      maxBlastRadius: z
        .int()
        .positive()
        .meta({ default: DEFAULT_RULES.maxBlastRadius })
        .exactOptional(),
    })
    .exactOptional(),
  /** How to recognize production, which a run refuses. Case is ignored. */
  production: z
    .strictObject({
      /** The keys of the tags and labels to look at. */
      keys: z
        .array(z.string().min(1))
        .meta({ default: DEFAULT_RULES.production.keys })
        .exactOptional(),
      /** A regular expression for their values. */
      values: pattern.meta({ default: DEFAULT_RULES.production.values }).exactOptional(),
      /** A regular expression for the names of contexts, clusters, node groups and namespaces. */
      names: pattern.meta({ default: DEFAULT_RULES.production.names }).exactOptional(),
    })
    .exactOptional(),
})

/** The checked settings of a `zonefall.config.ts`. */
export type Settings = z.infer<typeof settingsSchema>

/** The paths at which a setting with this name may have been meant. */
export function usualPathsOf(name: string): string[] {
  const shapes = {
    '': settingsSchema.shape,
    'databases.NAME.': database.shape,
    'goals.': settingsSchema.shape.goals.unwrap().shape,
  }
  return Object.entries(shapes).flatMap(([path, shape]) =>
    Object.hasOwn(shape, name) ? path + name : [],
  )
}

/** How clients use the databases, by the name of their setup. */
export function accessOf({ databases = {} }: Settings): AccessBySystem {
  return Object.fromEntries(
    Object.entries(databases).flatMap(
      ([
        name,
        {
          database: _database,
          manifests: _manifests,
          values: _values,
          existing: _existing,
          copyOf: _copyOf,
          rate: _rate,
          size: _size,
          headroom: _headroom,
          ...access
        },
      ]) => (Object.keys(access).length === 0 ? [] : [[name, access] as const]),
    ),
  )
}

/** The rules for a shared target from the settings. */
export function rulesOf(settings: Settings): SafetyRules {
  const { context, cluster = {}, nodeGroups, faults, budgets, production } = settings
  const { name, region, account } = cluster
  return {
    maxBlastRadius: budgets?.maxBlastRadius ?? DEFAULT_RULES.maxBlastRadius,
    production: { ...DEFAULT_RULES.production, ...production },
    ...(nodeGroups === undefined ? {} : { nodeGroups }),
    ...(faults === undefined ? {} : { faults }),
    expected: {
      ...(context === undefined ? {} : { context }),
      ...(name === undefined ? {} : { cluster: name }),
      ...(region === undefined ? {} : { region }),
      ...(account === undefined ? {} : { account }),
    },
  }
}
