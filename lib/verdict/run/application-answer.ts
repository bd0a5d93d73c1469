import { isSickZone, type ZoneTrial, trialName, troublesText } from '../../base/model/zone-trial.ts'
import { inApplication, longestOutagesText, SERVICE_KINDS } from '../../base/wording/outage-text.ts'

/** "Survives" needs the application in every trial. The parts of a merged run may differ in that. */
export function applicationDoubts(rows: readonly ZoneTrial[]): string[] {
  const without = rows.filter(({ application }) => !application)
  if (without.length === rows.length) return []
  return without.map((row) => `${trialName(row)}: The application was not called.`)
}

/** The verdict if trials have failed, and only because of the application. */
export function applicationFailure(
  database: string,
  rows: readonly ZoneTrial[],
  failure: string,
): { survives: false; headline: string; why: string } | undefined {
  const failed = rows.filter(({ survived }) => survived === false)
  const ofDatabase = failed.map(({ application }) => application && application.databaseSurvived)
  if (failed.length === 0 || ofDatabase.some((one) => one === false || one === undefined)) {
    return undefined
  }
  const what = troublesText(failed) ?? 'the loss of a zone'
  const trials = failed.length === 1 ? 'this trial' : 'the same trials'
  const survived = ofDatabase.includes(null) ? '' : ` Your ${database} survived ${trials}.`
  return {
    survives: false,
    headline: `Your application does not survive ${what}.`,
    why: `${failure}${survived}`,
  }
}

/** What the application's clients measured in the trials that it survived. */
export function applicationText(rows: readonly ZoneTrial[]): string[] {
  const all = rows.flatMap(({ application }) => application ?? [])
  if (all.length === 0) return []
  const sum = (of: 'lost' | 'acknowledged'): string =>
    all.reduce((total, { loss }) => total + (loss?.[of] ?? 0), 0).toLocaleString('en-US')
  const kinds = SERVICE_KINDS.filter(([, kind]) => all.some((one) => one[kind]))
  const ofLostZones = rows.flatMap((row) => (isSickZone(row) ? [] : (row.application ?? [])))
  const loss =
    sum('lost') === '0'
      ? `None of its ${sum('acknowledged')} acknowledged writes was lost.`
      : `It lost ${sum('lost')} of ${sum('acknowledged')} acknowledged writes, which your goal allows.`
  return [
    inApplication(longestOutagesText(ofLostZones, kinds)),
    all.some((one) => one.loss) ? loss : 'Its writes were not tested.',
  ]
}
