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
