import { z } from 'zod'
import { dataOf } from '../../../discovery/server-config/pod-config.ts'
import type { Surroundings } from '../../../discovery/topology/surroundings.ts'
import { type Exemption, exemptionsIn } from '../commit-statements.ts'

const FIELDS = ['postInitSQL', 'postInitTemplateSQL', 'postInitApplicationSQL']

const initdbSchema = z.object({
  bootstrap: z.object({
    initdb: z.looseObject({ database: z.string().optional(), owner: z.string().optional() }),
  }),
})
const statementsSchema = z.array(z.string())
const refsSchema = z.object({
  configMapRefs: z.array(z.object({ name: z.string(), key: z.string() })),
})

export interface InitExemptions {
  readonly all: readonly Exemption[]
  /** Those that hold for the owner of the application's database, or for every role. */
  readonly ofApplication: readonly Exemption[]
}

/** What the SQL that a Cluster runs at its first start does to `synchronous_commit`. */
export function initExemptions(
  spec: unknown,
  namespace: string,
  around: Surroundings,
): InitExemptions {
  const initdb = initdbSchema.safeParse(spec).data?.bootstrap.initdb ?? {}
  const scripts = FIELDS.flatMap((field) => [
    ...(statementsSchema.safeParse(initdb[field]).data ?? []),
    ...(refsSchema.safeParse(initdb[`${field}Refs`]).data?.configMapRefs ?? []).map(
      ({ name, key }) => dataOf(around.object('ConfigMap', namespace, name))?.[key] ?? '',
    ),
  ])
  const all = exemptionsIn(scripts.join('\n').replaceAll(/^\s*--.*/gm, ''))
  const owner = (initdb.owner || initdb.database || 'app').toLowerCase()
  return { all, ofApplication: all.filter(({ role = owner }) => role.toLowerCase() === owner) }
}
