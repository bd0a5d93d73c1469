import { z } from 'zod'
import { SEVERITIES } from './choices.ts'

/** Why a database fails without a zone, in the user's terms. */
export const causeSchema = z.object({
  /** Stable, in lower-case words with dashes: `majority-in-one-zone`. */
  id: z.string(),
  /** One or two sentences with the user's own names. */
  reason: z.string(),
  /** The change that mends it. YAML or a command to paste may follow on lines of their own. */
  fix: z.string(),
})
export type Cause = z.infer<typeof causeSchema>

export type Severity = (typeof SEVERITIES)[number]

/** What can make a database fail without a zone, whether or not a run has seen it. */
export const riskSchema = causeSchema.extend({
  severity: z.enum(SEVERITIES),
  /** The zones whose loss it is about; absent if it isn't about certain zones. */
  zones: z.array(z.string()).readonly().exactOptional(),
  /** What the loss of such a zone then does; absent if only a later placement would suffer. */
  effect: z.enum(['outage', 'data-loss']).exactOptional(),
  /** Chance decides whether a trial meets it, so the answer is at best unknown. */
  needsLuck: z.boolean().exactOptional(),
  /** Set if the other servers' volumes grow for as long as a zone is away. */
  fillsVolumes: z.boolean().exactOptional(),
  /** Set for a loss that the consent accepts. It then counts like a risk in the setting `accept`. */
  isAccepted: z.boolean().exactOptional(),
  /** What a trial must do to clear it, besides taking one of its zones away. */
  needs: z
    .object({
      /** The zone must be this one, and have the primary. */
      primaryIn: z.string().exactOptional(),
      /** The workload of `pods`, as `Deployment/shop/operator`. It may be lost in any zone that it moves to. */
      workload: z.string().exactOptional(),
      /** These pods must go down with the zone. */
      pods: z
        .array(z.object({ name: z.string(), node: z.string() }))
        .readonly()
        .exactOptional(),
      /** The zone must stay dark for this long. */
      darkMs: z.number().exactOptional(),
    })
    .exactOptional(),
})
export type Risk = z.infer<typeof riskSchema>

export function isHighLossRisk({ severity, effect }: Risk): boolean {
  return severity === 'high' && effect === 'data-loss'
}

/** A risk that names no zones may apply to any. */
export function mayApplyTo({ zones }: Risk, zone: string): boolean {
  return zones?.includes(zone) ?? true
}

/** The zones that a trial must take away to try a risk; undefined if it isn't about certain zones. */
export function zonesOfRisk({ zones, needs }: Risk): readonly string[] | undefined {
  return needs?.primaryIn === undefined ? zones : [needs.primaryIn]
}

export function bySeverity(a: Pick<Risk, 'severity'>, b: Pick<Risk, 'severity'>): number {
  return SEVERITIES.indexOf(a.severity) - SEVERITIES.indexOf(b.severity)
}
