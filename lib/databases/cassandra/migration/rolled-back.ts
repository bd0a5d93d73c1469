import type { ScenarioContext } from '../../../runner/scenario/context.ts'
import { readIdentity } from '../../../migrate/identity.ts'
import { DataLossError, IdentityError } from '../../../base/model/errors.ts'
import { Expectations } from '../../../runner/scenario/checks.ts'
import type { Migrated } from './migrated.ts'
import { LEGACY_TABLE } from './legacy-cluster.ts'
import { otherRows } from './other-rows.ts'
import { databaseSeams } from '../../seams.ts'

/** A legacy cluster that runs again on its own volumes, after they were copied. */
export class RolledBack {
  readonly context: ScenarioContext
  /** The migration, with the state of the cluster when it was copied. */
  readonly migrated: Migrated

  /** Restarts the databases of all machines at once and waits for their ring. */
  static async restart(context: ScenarioContext, migrated: Migrated): Promise<RolledBack> {
    await context.run.timeline.span('step', { text: 'restart the legacy cluster' }, () =>
      migrated.legacy.restart(),
    )
    return new RolledBack(context, migrated)
  }

  private constructor(context: ScenarioContext, migrated: Migrated) {
    this.context = context
    this.migrated = migrated
  }

  /** The checks that `expect()` offers. */
  get checks(): RolledBackExpectations {
    return new RolledBackExpectations(this)
  }
}

/** Checks of `migration.rollBack(migrated)`. */
class RolledBackExpectations extends Expectations {
  readonly #rolledBack: RolledBack

  constructor(rolledBack: RolledBack) {
    super(rolledBack.context)
    this.#rolledBack = rolledBack
  }

  /** Each machine has the host id and the tokens that it had, and the volume that it had. */
  async toBeTheSameRing(): Promise<void> {
    const { migrated } = this.#rolledBack
    const { ec2, identities, legacy, plan } = migrated
    await this.check('the legacy ring', IdentityError, async () => {
      const volumes = await ec2.listVolumes(plan.nodes.map(({ source }) => source.id))
      const wrong: string[] = []
      for (const [ordinal, was] of identities.entries()) {
        const machine = legacy.machines[ordinal]
        const node = plan.nodes[ordinal]
        if (machine === undefined || node === undefined) continue
        const is = await readIdentity(legacy.shell, machine)
        const volume = volumes.find(({ VolumeId }) => VolumeId === node.source.id)
        if (is === undefined) wrong.push(`Nobody answers on ${machine.instanceId}.`)
        else if (is.hostId !== was.hostId || is.tokens.join() !== was.tokens.join()) {
          wrong.push(`${machine.instanceId} is ${is.hostId}, and was ${was.hostId}.`)
        } else if (is.mode !== 'NORMAL') wrong.push(`${machine.instanceId} is ${is.mode}.`)
        if (volume?.Attachments?.[0]?.InstanceId !== machine.instanceId) {
          wrong.push(`${node.source.id} is not attached to ${machine.instanceId} any more.`)
        }
      }
      return {
        wrong,
        summary: `${identities.length} machines are up on their own volumes, with the host ids and tokens that they had.`,
        data: { hosts: identities.map(({ hostId }) => hostId) },
      }
    })
  }

  /** Each machine has the same rows in its own storage as before, write times included. */
  async toHaveTheSameRows(): Promise<void> {
    const { context, migrated } = this.#rolledBack
    const { digests, legacy } = migrated
    await this.check('every row on every legacy replica', DataLossError, async () => {
      await databaseSeams(context).beforeSourceIsRead(legacy)
      const now = await legacy.digestsNow()
      const wrong = digests.flatMap((was, ordinal) => {
        const is = now[ordinal]
        const name = legacy.machines[ordinal]?.instanceId
        if (was.rows !== legacy.rows) return [`${name} had ${was.rows} of ${legacy.rows} rows.`]
        return otherRows(name ?? '', is, was)
      })
      return {
        wrong,
        summary: `Each of ${now.length} legacy replicas has all ${legacy.rows} rows, of the same digest as before.`,
        data: { digests: now },
      }
    })
  }

  /** Every machine takes a write that all of them have to confirm, and reads it. */
  async toTakeWrites(): Promise<void> {
    const { migrated } = this.#rolledBack
    const { legacy } = migrated
    await this.check('writes to the legacy cluster', DataLossError, async () => {
      const { keyspace, table } = LEGACY_TABLE
      const body = Buffer.from('after the way back')
      const wrong: string[] = []
      for (const [ordinal, machine] of legacy.machines.entries()) {
        await using session = await legacy.session(machine)
        const id = legacy.rows + ordinal
        const all = { consistency: 'ALL' } as const
        await session.execute(
          `INSERT INTO ${keyspace}.${table} (id, body) VALUES (${id}, ?)`,
          [body],
          all,
        )
        const read = await session.execute(
          `SELECT body FROM ${keyspace}.${table} WHERE id = ${id}`,
          [],
          all,
        )
        if (read.rows.length !== 1)
          wrong.push(`Row ${id}, written by ${machine.instanceId}, is not read.`)
      }
      return { wrong, summary: `All ${legacy.machines.length} machines take writes at ALL.` }
    })
  }
}
