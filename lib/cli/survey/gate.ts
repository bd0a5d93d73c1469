import { ACCEPT_UNREAD } from '../../discovery/survey/repository/releases.ts'
import type { LeftOut } from '../../cluster/manifests/repository/source.ts'
import { PreflightError } from '../../base/model/errors.ts'
import type { Severity } from '../../base/model/risk.ts'
import { firstFew } from '../../base/std/list-of.ts'
import { namedAndInvalid } from './files.ts'
import { failingRisks } from './reports.ts'
import { isBroken, type Survey } from './survey-result.ts'

export interface GateFlags {
  readonly failOn?: Severity
  readonly failOnUnread?: boolean
  readonly allowNoDatabase?: boolean
}

export interface GateResult {
  readonly exitCode: 0 | 1
  /** For stderr. */
  readonly lines: readonly string[]
}

const MOST_NAMES = 3

/**
 * Decides whether a survey passes. A gate that passes names the databases that it could not check.
 *
 * @throws PreflightError if a named file is invalid, or if the gate can't answer for what it left out
 */
export function checkGate(
  { databases: all, leftOut, files, mentions }: Survey,
  { failOn, failOnUnread, allowNoDatabase }: GateFlags,
): GateResult {
  const databases = all.filter(({ notADatabase }) => notADatabase === undefined)
  const [named] = namedAndInvalid(leftOut, files)
  if (named) throw refusalOf(named)
  if (failOn === undefined && !failOnUnread) return { exitCode: 0, lines: [] }
  const names = (some: readonly string[]): string => firstFew([...new Set(some)], MOST_NAMES)
  const nameOf = ({ namespace, name }: Survey['databases'][number]): string =>
    `${namespace}/${name}`
  const hidden = leftOut
    .filter(({ kind }) => kind === 'encrypted' || kind === 'external')
    .map(({ path }) => path)
  const unread = databases.filter((one) => one.isUnread && one.unreadAccepted === undefined)
  const broken = leftOut.filter(isBroken).map(({ path }) => path)
  const unchecked = [
    ...databases.filter(({ result }) => result === 'cant-tell').map(nameOf),
    ...broken,
    ...hidden,
  ]
  const lines = unchecked.length === 0 ? [] : [`Not checked: ${names(unchecked)}.`]
  const failing = failOn ? databases.flatMap((one) => failingRisks(one, failOn)) : []
  if (failing.length > 0) {
    const ids = [...new Set(failing.map(({ id }) => id))].join(', ')
    return { exitCode: 1, lines: [...lines, `Failed by --fail-on ${failOn}: ${ids}`] }
  }
  if (broken.length > 0) {
    throw new PreflightError(`The gate can't pass, because it could not read ${names(broken)}.`, {
      hint: 'Fix what --verbose lists under "Left out", or leave it out with --exclude PATH.',
    })
  }
  if (unread.length > 0) {
    throw new PreflightError(
      `The gate can't pass, because it did not read the manifests of ${names(unread.map(nameOf))}.`,
      {
        hint: `Render them, and pipe them into npx zonefall survey -f -. To pass here, give the object that installs them the annotation ${ACCEPT_UNREAD}: REASON, or leave its file out with --exclude PATH.`,
      },
    )
  }
  // At this point, each database was either checked or accepted as unread.
  if (databases.length === 0 && !allowNoDatabase) {
    throw new PreflightError("The gate can't pass, because it checked no database.", {
      hint: `${mentionsText(mentions)}If there is none, add --allow-no-database.`,
    })
  }
  if (hidden.length > 0 && failOnUnread) {
    throw new PreflightError(`Failed by --fail-on-unread. It did not read ${names(hidden)}.`, {
      hint: 'Render the manifests, and pipe them into npx zonefall survey -f -. --exclude PATH leaves a file out.',
    })
  }
  const incomplete = failOnUnread ? databases.filter(({ unapplied }) => unapplied) : []
  const [first] = incomplete.flatMap(({ unapplied = [] }) => unapplied)
  if (first) {
    throw new PreflightError(
      `Failed by --fail-on-unread, for ${names(incomplete.map(nameOf))}. ${first.reason}`,
      first.command === undefined ? {} : { hint: first.command },
    )
  }
  return { exitCode: 0, lines }
}

/** Sentences, with a space after them. Empty if no file mentions a database. */
export function mentionsText(mentions: readonly string[]): string {
  return mentions.length === 0
    ? ''
    : `These files mention a database: ${firstFew(mentions, 5)}. Render its manifests, and pipe them into npx zonefall survey -f -. `
}

export function refusalOf({ reason, hint }: LeftOut): PreflightError {
  return new PreflightError(reason, hint === undefined ? {} : { hint })
}
