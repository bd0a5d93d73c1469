import { waitsForNoStandby } from '../../base/model/synchronous-commit.ts'
import type { Advice } from '../../base/model/topology.ts'

const SETS_LEVEL =
  /\bALTER\s+(SYSTEM|DATABASE\s+\S+|(?:ROLE|USER)\s+(\S+)(?:\s+IN\s+DATABASE\s+\S+)?)\s+SET\s+synchronous_commit(?:\s*=|\s+TO)[\s'"\\]*(\w+)/gi

/** An ALTER statement after which commits wait for no standby. */
export interface Exemption {
  /** What it alters: `DATABASE app`. */
  readonly of: string
  /** Undefined if it holds for all roles. */
  readonly role: string | undefined
}

export function exemptionsIn(script: string): Exemption[] {
  return Array.from(script.matchAll(SETS_LEVEL))
    .filter(([, , , level = '']) => waitsForNoStandby(level))
    .map(([, of = '', role]) => ({
      of: of.replaceAll('\\', '').replaceAll(/\s+/g, ' '),
      role: role?.toUpperCase() === 'ALL' ? undefined : role?.replaceAll(/["\\]/g, ''),
    }))
    .toSorted((a, b) => a.of.localeCompare(b.of))
}

/** The objects don't show which roles the application has, so one role's setting is only a note. */
export function exemptRole(name: string, exemptions: readonly Exemption[]): Advice | undefined {
  const found = exemptions.find(({ role }) => role !== undefined)
  if (!found) return undefined
  return {
    reason: `A script lets the role ${found.role} commit to ${name} without a standby. A failover can lose the last writes of this role.`,
    fix: `If its writes matter, remove the statement from the script, and run:\nALTER ${found.of} RESET synchronous_commit;`,
  }
}
