import type { Finding, FindingId } from '../../../migrate/judge.ts'
import { PlacementError } from '../../../base/model/errors.ts'
import { Expectations, type Findings } from '../../../runner/scenario/checks.ts'
import type { ScenarioContext } from '../../../runner/scenario/context.ts'

/** The findings of `zonefall migrate check`. */
export class MigrationCheck {
  readonly context: ScenarioContext
  readonly findings: readonly Finding[]

  constructor(context: ScenarioContext, findings: readonly Finding[]) {
    this.context = context
    this.findings = findings
  }

  /** The checks that `expect()` offers. */
  get checks(): MigrationCheckExpectations {
    return new MigrationCheckExpectations(this)
  }
}

/** Checks of `migration.check(legacy)`. */
class MigrationCheckExpectations extends Expectations {
  readonly #check: MigrationCheck

  constructor(check: MigrationCheck) {
    super(check.context)
    this.#check = check
  }

  /** Nothing speaks against the migration. */
  async toFindNothing(): Promise<void> {
    await this.toRefuse('nothing speaks against it', [])
  }

  /**
   * The migration is refused for these reasons and no others, each with a message that matches.
   *
   * @param mistake that was made, for the report: `ordinals swapped`
   */
  async toRefuse(mistake: string, reasons: readonly RefusalReason[]): Promise<void> {
    await this.check(`migrate check: ${mistake}`, PlacementError, () =>
      refusalFindings(this.#check.findings, reasons),
    )
  }
}

/** A reason why a migration must be refused, and the words that its message must have. */
type RefusalReason = readonly [id: FindingId, saying: RegExp]

/**
 * Compares the findings about a migration with the expected reasons for a refusal. Each reason must
 * be found, and nothing else. The verdict is unknown if something could not be found out.
 */
export function refusalFindings(
  findings: readonly Finding[],
  reasons: readonly RefusalReason[],
): Findings {
  const isOf = ({ id, text }: Finding, [reason, saying]: RefusalReason): boolean =>
    id === reason && saying.test(text)
  const refused = findings.filter(({ severity }) => severity === 'refuse')
  const missing = reasons.filter((reason) => !refused.some((one) => isOf(one, reason)))
  const beside = refused.filter((one) => !reasons.some((reason) => isOf(one, reason)))
  const said = (some: readonly Finding[]): string[] => some.map(({ id, text }) => `${id}: ${text}`)
  return {
    wrong: [
      ...missing.map(([id, saying]) => `It doesn't find ${id} in words like ${saying}.`),
      ...said(beside).map((text) => `It finds ${text}`),
    ],
    // The warning about the age of given snapshots always comes, whatever they hold.
    unknown: said(
      findings.filter(({ id, severity }) => severity === 'warn' && id !== 'snapshots-given'),
    ),
    summary: refused.length === 0 ? 'It finds nothing.' : said(refused).join(' '),
    data: { findings },
  }
}
