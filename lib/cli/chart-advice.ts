import { type HelmOptions, isChart } from '../cluster/manifests/read/helm.ts'
import { cleanLine } from '../base/std/text.ts'
import { shellWord } from '../base/std/shell-word.ts'
import { paragraph } from './risk-text.ts'

export interface ChartFlags {
  /** See `surveyCommandsFor`. */
  readonly surveyCommands?: readonly string[]
}

/** For each chart among these paths, the command that renders it in the same way and prints all its risks. */
export function surveyCommandsFor(
  paths: readonly string[],
  { values = [] }: Pick<HelmOptions, 'values'>,
): string[] {
  return paths
    .filter((path) => isChart(path))
    .map((chart) => surveyCommandWith([chart, ...values.flatMap((file) => ['--values', file])]))
}

/** @param args the chart, and the flags for its values */
export function surveyCommandWith(args: readonly string[]): string {
  return `npx zonefall survey -f ${args.map(shellWord).join(' ')} --verbose`
}

/** How to apply fixes to charts; empty without a chart. The commands are not wrapped, so that they can be pasted. */
export function chartAdvice(commands: readonly string[] = []): string[] {
  if (commands.length === 0) return []
  const advice =
    'A fix says what the rendered object must have. A chart may name that value differently, or ignore it. After you change the values, check that the risk is gone:'
  return [...paragraph(advice, ''), ...commands.map((command) => `  ${cleanLine(command)}`)]
}
