import { PreflightError } from '../../base/model/errors.ts'
import type { TargetDescription } from '../../base/model/target.ts'
import type { Refusal } from '../../base/model/refusal.ts'
import { shellWord } from '../../base/std/shell-word.ts'

/** Combines the refusals in the one error that ends a run. */
export function asError(
  refusals: readonly Refusal[],
  { kind, context }: Pick<TargetDescription, 'kind' | 'context'>,
): PreflightError {
  const [first, ...others] = refusals
  const more = [...new Set(others.map(({ check }) => check))].join(', ')
  const rest =
    others.length === 0
      ? ''
      : `\n  ${others.length} more to fix (${more}): npx zonefall doctor --target ${kind} --context ${shellWord(context)}`
  return new PreflightError(first?.text ?? 'The run is refused.', {
    hint: `${first?.todo ?? ''}${rest}`,
    evidence: { refusals },
  })
}

/** A refusal as the reason for a skip, which is part of a longer sentence. */
export function asReason({ text }: Pick<Refusal, 'text'>): string {
  return text
    .replace(/^(The|An?|Another|No|Even) /, (word) => word.toLowerCase())
    .replace(/\.$/, '')
}
