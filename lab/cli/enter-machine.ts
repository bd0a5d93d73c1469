import { readFile } from 'node:fs/promises'

/**
 * The arguments by which `nsenter` on the host runs a command on a machine. It first enters the lab,
 * because the machine's process id is valid only there.
 */
export async function enterMachine(daemonPid: number, initPid: number): Promise<string[]> {
  // The lab's PID 1 is the only child of `unshare --fork`.
  const children = await readFile(`/proc/${daemonPid}/task/${daemonPid}/children`, 'utf8')
  const [labPid = ''] = children.trim().split(' ')
  const lab = ['--target', labPid, '--mount', '--pid', '--net']
  return [...lab, 'nsenter', '-t', String(initPid), '-m', '-u', '-i', '-n', '-p', '-C', '--']
}
