import type { SurveyedRisk } from '../discovery/survey/assess.ts'
import { cleanLine, cleanText, wrapText } from '../base/std/text.ts'

const COLUMNS = 110

/** A sentence as indented lines. */
export function paragraph(text: string, indent: string): string[] {
  return wrapText(cleanLine(text), COLUMNS).map((line) => indent + line)
}

/** A risk for the terminal. The lines to paste are not wrapped. */
export function riskText(
  { severity, id, reason, fix, accepted }: SurveyedRisk,
  about: string,
  withFix = true,
): string[] {
  const [advice = '', ...pasted] = cleanText(fix).split('\n')
  const lines = [`  ${severity}  ${id}  ${cleanLine(about)}`, ...paragraph(reason, '    ')]
  if (accepted !== undefined) return [...lines, ...paragraph(`Accepted: ${accepted}`, '    ')]
  return withFix
    ? [...lines, ...paragraph(`Fix: ${advice}`, '    '), ...pasted.map((line) => `      ${line}`)]
    : lines
}
