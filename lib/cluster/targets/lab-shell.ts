import type { TargetDescription } from '../../base/model/target.ts'
import { labOf } from './lab-capacity.ts'

/**
 * The command that runs other commands on the lab's machines; `{id}` is replaced by the instance's
 * id. Undefined for any other target: there a person must name the command.
 */
export function labShell(
  target: Pick<TargetDescription, 'kind' | 'context'>,
): { readonly command: readonly string[] } | undefined {
  const lab = labOf(target)
  return lab === undefined ? undefined : { command: [...lab, 'ssh', '{id}', '--'] }
}
