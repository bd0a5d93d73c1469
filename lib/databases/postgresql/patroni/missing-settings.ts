interface Present {
  readonly isOn: boolean
  readonly isStrict: boolean
  /** Whether `synchronous_commit` keeps commits from waiting. */
  readonly isLevelOff: boolean
}

/** The lines that Patroni's dynamic configuration lacks, so that each commit waits for a standby. */
export function missingSettings({ isOn, isStrict, isLevelOff }: Present): string[] {
  return [
    ...(isOn ? [] : ['synchronous_mode: true']),
    ...(isStrict ? [] : ['synchronous_mode_strict: true']),
    ...(isLevelOff ? ["postgresql:\n  parameters:\n    synchronous_commit: 'on'"] : []),
  ]
}
