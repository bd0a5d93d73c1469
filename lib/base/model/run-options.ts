import { isDeepStrictEqual } from 'node:util'
import { z } from 'zod'
import { TIERS, TIMERS } from './choices.ts'
import { copyFactsSchema } from './copy.ts'
import { type AccessBySystem, databaseAccessSchema } from './database-access.ts'
import { type ExistingBySetup, existingDatabaseSchema } from './existing-database.ts'
import { scenarioInfoSchema } from './scenario.ts'
import { LAB_VERSIONS } from './kubernetes-version.ts'
import { TRIAL_KINDS } from './trial-kinds.ts'

/** What treats several runs as one: `run --resume` and `report --merge`. */
type Comparison = 'resume' | 'merge'

interface OptionFacts {
  /** The flag whose value the option takes unchanged. */
  readonly flag?: string
  /** What a message calls the option, if it has no such flag. */
  readonly name?: string
  /** Where runs must agree on the option, or their results are about different things. */
  readonly sameIn: readonly Comparison[]
  /** The part of the options that is compared for each setup. Default: this option, as a whole. */
  readonly ofSetup?: (options: SetupOptions, setup: string) => unknown
}

/** The options that matter only between runs that test the same setup. */
interface SetupOptions {
  readonly existingAsked?: string
  readonly existing?: ExistingBySetup
  readonly access?: AccessBySystem
  readonly manifests: Readonly<Record<string, string>>
  readonly manifestsDigest?: string
  readonly operators?: readonly string[]
  readonly rates?: Readonly<Record<string, number>>
  readonly sizes?: Readonly<Record<string, number>>
}

const FACTS = new Map<z.ZodType, OptionFacts>()
const EVERYWHERE = ['resume', 'merge'] as const

function option<Schema extends z.ZodType>(schema: Schema, facts: OptionFacts): Schema {
  FACTS.set(schema, facts)
  return schema
}

const switchOn = () => z.literal(true).exactOptional()
const textsBySetup = () => z.record(z.string(), z.array(z.string()).readonly()).exactOptional()

/** The arguments of `run`, for the command that repeats a failure. */
const commandLineSchema = z.object({
  /** The filters and flags that choose scenarios and trials. */
  choice: z.array(z.string()).readonly(),
  options: z.array(z.string()).readonly(),
  /** The variables that gave settings. Absent in older files. */
  variables: z.record(z.string(), z.string()).exactOptional(),
})
export type CommandLine = z.infer<typeof commandLineSchema>

/** The options of a run, as `run.json` has them. */
export const runOptionsSchema = z.object({
  /** The zone test has no long outage. */
  quick: option(switchOn(), { flag: '--quick', sameIn: EVERYWHERE }),
  /** The timers of the lab. A merged answer says if one of its runs had short ones. */
  timers: option(z.enum(TIMERS).exactOptional(), {
    flag: '--timers',
    sameIn: ['resume'],
  }),
  /** The lab imitates what is slow on EKS. */
  unkind: option(switchOn(), { flag: '--unkind', sameIn: EVERYWHERE }),
  /** The zone test keeps each zone dark for at least this long. */
  holdMs: option(z.number().exactOptional(), { flag: '--hold', sameIn: EVERYWHERE }),
  /** The only zone that the zone test tries. */
  zone: option(z.string().exactOptional(), { flag: '--zone', sameIn: EVERYWHERE }),
  /** Limits for every fault; see `Goals`. */
  goals: option(
    z
      .object({
        rtoMs: z.number().exactOptional(),
        rpoMs: z.number().exactOptional(),
        p99Ms: z.number().exactOptional(),
        catchUpMs: z.number().exactOptional(),
        headroom: z.number().exactOptional(),
      })
      .exactOptional(),
    { name: 'the goals', sameIn: EVERYWHERE },
  ),
  /** The value of `--existing`, with which a resumed run finds the database again. */
  existingAsked: option(z.string().exactOptional(), {
    flag: '--existing',
    sameIn: ['merge'],
  }),
  /** The databases that already run, by setup. The run attaches to them, and deploys nothing. */
  existing: option(z.record(z.string(), existingDatabaseSchema).exactOptional(), {
    name: 'the running database',
    sameIn: ['resume', 'merge'],
    ofSetup: ({ existing, existingAsked }, setup) => existing?.[setup]?.name ?? existingAsked,
  }),
  /** How to connect to databases, by the name of the setup that their manifests replace. */
  access: option(z.record(z.string(), databaseAccessSchema).exactOptional(), {
    name: 'the settings for the clients',
    sameIn: ['resume', 'merge'],
    ofSetup: ({ existing, access }, setup) => {
      const own = existing?.[setup]?.access ?? access?.[setup] ?? {}
      return [
        own.options,
        own.consistency,
        own.writesTo,
        own.readsFrom,
        own.application,
        ...(own.load ? [own.load] : []),
      ]
    },
  }),
  /** The folder or file of manifests, by the name of the setup that they replace. */
  manifests: option(z.record(z.string(), z.string()), {
    name: 'the manifests',
    sameIn: ['resume', 'merge'],
    ofSetup: ({ manifests, manifestsDigest }, setup) => manifestsDigest ?? manifests[setup],
  }),
  /** SHA-256 of the objects in `manifests`. It shows whether two runs tested the same. */
  manifestsDigest: option(z.string().exactOptional(), {
    name: 'the manifests',
    sameIn: ['resume', 'merge'],
  }),
  /** The workloads that `--operator` has installed, each with its size and images. */
  operators: option(z.array(z.string()).exactOptional(), {
    name: 'the operators',
    sameIn: ['resume', 'merge'],
    ofSetup: ({ operators }) => operators,
  }),
  /** The ids of the risks that need no trial. */
  accept: option(z.array(z.string()).exactOptional(), {
    name: 'the accepted risks',
    sameIn: ['resume', 'merge'],
  }),
  /** The planted defect that ZONEFALL_SABOTAGE names. If the run finds it, its checks work. */
  sabotage: option(z.string().exactOptional(), {
    name: 'the planted defect',
    sameIn: ['resume', 'merge'],
  }),
  /** The zone test also has the trials of a sick zone. */
  sickZone: option(switchOn(), { flag: TRIAL_KINDS.sickZone.flag.name, sameIn: ['resume'] }),
  /** The zone test also has a zonal shift. */
  zonalShift: option(switchOn(), { flag: TRIAL_KINDS.zonalShift.flag.name, sameIn: ['resume'] }),
  /** The zone test also has the trials with a second failure. */
  secondFailure: option(switchOn(), {
    flag: TRIAL_KINDS.secondFailure.flag.name,
    sameIn: ['resume'],
  }),
  /** The zone test goes on after a trial that failed or is unknown. */
  keepGoing: option(switchOn(), { flag: '--keep-going', sameIn: ['resume'] }),
  /** Tags whose skipped scenarios count as unknown. */
  require: option(z.array(z.string()), { flag: '--require', sameIn: ['resume'] }),
  /** Keep the deployment, and the lab if this run started it. Faults are healed all the same. */
  keep: option(z.boolean(), { flag: '--keep', sameIn: [] }),
  /** Deploy the database again for each file, even if the next file could use the old one. */
  fresh: option(z.boolean().exactOptional(), { flag: '--fresh', sameIn: [] }),
  /** The supervisor's limit for all scenarios together, in milliseconds. */
  timeLimitMs: option(z.number().exactOptional(), { flag: '--time-limit', sameIn: [] }),
  /** The most files of scenarios that run in parallel. If absent, the target's free room decides. */
  parallel: option(z.int().min(1).exactOptional(), { flag: '--parallel', sameIn: [] }),
  /** The version that was asked of the lab. */
  kubernetes: option(z.enum(LAB_VERSIONS).exactOptional(), {
    flag: '--kubernetes',
    sameIn: EVERYWHERE,
  }),
  /** The zone test cuts a zone off even if the database has no primary. */
  partition: option(switchOn(), { flag: TRIAL_KINDS.extraPartition.flag.name, sameIn: ['resume'] }),
  rate: option(z.number().exactOptional(), { flag: '--rate', sameIn: [] }),
  /** The stated rates by setup, from that flag or from the settings. */
  rates: option(z.record(z.string(), z.number()).exactOptional(), {
    name: 'the rate',
    sameIn: EVERYWHERE,
    ofSetup: ({ rates }, setup) => rates?.[setup],
  }),
  headroom: option(switchOn(), { flag: '--headroom', sameIn: ['resume'] }),
  size: option(z.number().exactOptional(), { flag: '--size', sameIn: [] }),
  /** The bytes that fill each setup's database, from that flag or from the settings. */
  sizes: option(z.record(z.string(), z.number()).exactOptional(), {
    name: 'the size',
    sameIn: EVERYWHERE,
    ofSetup: ({ sizes }, setup) => sizes?.[setup],
  }),

  // The planning of a run finds the rest.
  tier: z.enum(TIERS),
  /** The ids of the scenarios that search for headroom. */
  searches: z.array(z.string()).readonly().exactOptional(),
  /** How many samples fit the tier and the tags, but gave way to the project's own scenarios. */
  samplesLeftOut: z.int().exactOptional(),
  /** Whether the run answers if databases survive the loss of a zone. */
  asksZoneLoss: switchOn(),
  /** The setups about which it answers, if it also has scenarios that count in no answer. */
  answersFor: z.array(z.string()).readonly().exactOptional(),
  /** `--shard`, and the scenarios of all shards. */
  shard: z
    .object({ index: z.int(), count: z.int(), all: z.array(scenarioInfoSchema) })
    .exactOptional(),
  commandLine: commandLineSchema.exactOptional(),
  /** Id of the run whose unfinished scenarios this one runs. */
  resumes: z.string().exactOptional(),
  /** The databases of setups that the user named: `{ orders: 'mysql' }`. */
  databases: z.record(z.string(), z.string()).exactOptional(),
  /** The config file, if it defines databases. Workers load them from it. */
  definitionsFile: z.string().exactOptional(),
  /** The images in the user's manifests, by setup. */
  givenImages: z.record(z.string(), z.array(z.string())).exactOptional(),
  /** The user has chosen the lab's builds in their place, with `labImages: 'own'`. */
  ownImages: switchOn(),
  /** What was changed in them for the test, by setup. */
  manifestChanges: textsBySetup(),
  /** What the lab has in place of the real things, by setup. */
  standIns: textsBySetup(),
  /** The setups whose manifests are copies of running databases. */
  copies: z.record(z.string(), copyFactsSchema).exactOptional(),
})
export type RunOptions = z.infer<typeof runOptionsSchema>

const OPTIONS = Object.entries(runOptionsSchema.shape).flatMap(([key, schema]) => {
  const facts = FACTS.get(schema)
  return facts ? [{ key, ...facts }] : []
})

/** The options that these parsed flags set: `{ hold: 5 }` gives `{ holdMs: 5 }`. */
export function optionsOfFlags(flags: object): Partial<RunOptions> {
  const values = new Map<string, unknown>(Object.entries(flags))
  const given = OPTIONS.flatMap(({ key, flag = '' }) => {
    const value = values.get(
      flag.slice(2).replaceAll(/-(.)/g, (_, one: string) => one.toUpperCase()),
    )
    return value === undefined || value === false ? [] : [[key, value] as const]
  })
  return Object.fromEntries(given)
}

/**
 * The name of the first option that keeps two runs from counting as one.
 *
 * @param setups those that both runs test
 */
export function firstDifference(
  comparison: Comparison,
  [one, other]: readonly [RunOptions, RunOptions],
  setups: readonly string[],
): string | undefined {
  const differing = OPTIONS.find(({ key, sameIn, ofSetup }) => {
    const valueIn = (options: RunOptions): unknown =>
      ofSetup ? setups.map((setup) => ofSetup(options, setup)) : Reflect.get(options, key)
    return sameIn.includes(comparison) && !isDeepStrictEqual(valueIn(one), valueIn(other))
  })
  return differing && (differing.flag ?? differing.name ?? differing.key)
}
