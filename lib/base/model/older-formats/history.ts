import { z } from 'zod'
import { setupOfId } from '../run-time.ts'

const lineSchema = z.looseObject({
  history: z.literal(1),
  id: z.string(),
  basis: z.string(),
  figures: z.array(z.looseObject({ id: z.string().optional(), what: z.string() })),
})

/**
 * Gives today's format to a line that a release until 0.8.0 has written. Any other value stays as it is.
 *
 * @throws if its basis is damaged
 */
export function upgradeHistoryLine(stored: unknown): unknown {
  const { data: line } = lineSchema.safeParse(stored)
  if (!line) return stored
  const figures = line.figures.map((figure) => {
    const id = figure.id ?? idOfLabel(figure.what)
    // 0.8.0 took all the time until the pod was Ready for a wait, although that may be the catch-up itself.
    return Object.assign(figure, { id }, id.includes('/catch-up') && { waitedMs: 0 })
  })
  return { ...line, history: 2, basis: basisOfText(line.basis, line.id), figures }
}

/** Older lines of a history have a figure's label and no id. Their wording is fixed, whatever today's is. */
const MEASURES: Readonly<Record<string, string>> = {
  'writes stopped': 'writes',
  'reads stopped': 'reads',
  'writes stopped after the heal': 'writes-after-heal',
  'reads stopped after the heal': 'reads-after-heal',
  'writes lost': 'lost',
  'clients not served': 'outage',
  'clients in the zone of the fault not served': 'outage-in-zone',
  'steady state after': 'steady-state',
}
const TRIAL = /^(long )?(\S+) of (a|the primary's) zone(, application)?: (.+)$/
const FAULT = /^(?:fault (\d+): )?(.*)$/s

/** The id of the figure that had this label. */
export function idOfLabel(label: string): string {
  const trial = TRIAL.exec(label)
  if (!trial) {
    const [, number = '1', measure = ''] = FAULT.exec(label) ?? []
    return `fault-${number}/${MEASURES[measure] ?? measure}`
  }
  const [, long, fault, place, application, measure = ''] = trial
  return [
    fault,
    long && 'long',
    place !== 'a' && 'primary',
    application && 'application',
    MEASURES[measure] ?? measure,
  ]
    .filter(Boolean)
    .join('/')
}

const bySetup = z.record(z.string(), z.number())

/**
 * The basis of a line of format 1, which lists the options of its whole run:
 * `lab, timers short, rates {"orders":300}`.
 *
 * @throws if an option's value is damaged
 */
export function basisOfText(text: string, id: string): object {
  const [target = '', ...words] = text.split(', ')
  const valueOf = (name: string): string | undefined =>
    words.find((word) => word.startsWith(`${name} `))?.slice(name.length + 1)
  const ofSetup = (name: string): number | undefined =>
    bySetup.parse(JSON.parse(valueOf(name) ?? '{}'))[setupOfId(id)]
  const [existing, defect, kubernetes, holdMs] = ['existing', 'defect', 'kubernetes', 'holdMs'].map(
    (name) => valueOf(name),
  )
  const [rate, size] = [ofSetup('rates'), ofSetup('sizes')]
  return {
    target,
    // The name of a setup, or a selector, doesn't tell which database it was.
    ...(existing !== undefined && /^[^/]+\/[-\w.+]+$/.test(existing) && { database: existing }),
    ...(defect !== undefined && { defect }),
    ...(kubernetes !== undefined && { kubernetes }),
    ...(valueOf('timers') === 'short' && { hasShortTimers: true }),
    ...(words.includes('unkind') && { isUnkind: true }),
    ...(holdMs !== undefined && { holdMs: Number(holdMs) }),
    ...(rate !== undefined && { rate }),
    ...(size !== undefined && { size }),
  }
}
