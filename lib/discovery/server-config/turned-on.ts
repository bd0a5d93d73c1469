const ON = String.raw`["']?\s*[=: ]\s*["']?(yes|true|on|1)\b`

/** Matches a setting that is turned on, in any format, or else one of the other patterns. */
export function turnedOn(setting: RegExp, ...others: readonly RegExp[]): RegExp {
  return new RegExp([`(${setting.source})${ON}`, ...others.map(({ source }) => source)].join('|'))
}

/** Whether a configuration matches the pattern of a setting, in upper or lower case. */
export function hasSetting(configuration: string, pattern: RegExp | undefined): boolean {
  return pattern !== undefined && new RegExp(pattern, 'i').test(configuration)
}
