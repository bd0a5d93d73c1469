import { PreflightError } from '../../base/model/errors.ts'

/**
 * The refusal for something that only the user can decide.
 *
 * @param setup the key in the setting `databases`
 * @param settings one for each candidate: `writesTo: 'orders-rw'`
 */
export function needsSetting(
  problem: string,
  setup: string,
  settings: readonly string[],
): PreflightError {
  const lines = settings.map((setting) => `\n  databases: { '${setup}': { ${setting} } }`)
  return new PreflightError(problem, {
    hint: `Add ${lines.length > 1 ? 'one of these' : 'this'} to zonefall.config.ts:${lines.join('')}`,
  })
}

/** `{ secret: 'orders' }`, to be pasted into the config file. */
export function literal(fields: Readonly<Record<string, string>>): string {
  const pairs = Object.entries(fields).map(
    ([key, value]) => `${key}: ${/^[-\w.]*$/.test(value) ? `'${value}'` : JSON.stringify(value)}`,
  )
  return `{ ${pairs.join(', ')} }`
}
