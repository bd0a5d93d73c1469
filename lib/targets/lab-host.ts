import { PreflightError } from '../model/errors.ts'

/**
 * The lab checks its host itself. This check comes first, because a run takes the lab's lock before.
 *
 * @throws PreflightError on a machine that can never run the lab
 */
export function checkLabHost({
  platform,
  arch,
}: Pick<NodeJS.Process, 'platform' | 'arch'> = process): void {
  if (platform === 'linux' && arch === 'x64') return
  throw new PreflightError(`The lab needs Linux on x86-64, and this is ${platform} on ${arch}.`, {
    hint:
      platform === 'win32'
        ? 'Use WSL2.'
        : 'Here you can use survey, list, plan and report, and run with --target kubeconfig or eks.',
  })
}
