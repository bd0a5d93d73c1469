import { execFile } from 'node:child_process'
import { promisify } from 'node:util'
import { KubeConfig } from '@kubernetes/client-node'
import { LAB_COMMAND } from './lab.ts'

/** The way to reach the lab if one is up; undefined when none is. Starts nothing. */
export async function findRunningLab(
  name: string = process.env['ZONEFALL_LAB'] ?? 'default',
): Promise<{ readonly kubeconfig: string; readonly context: string } | undefined> {
  const [program, ...prefix] = LAB_COMMAND
  const asked = promisify(execFile)(program, [...prefix, '--name', name, 'kubeconfig'])
  // Without a lab, the command exits with an error, which means that there is none.
  const kubeconfig = await asked.then(
    ({ stdout }) => stdout.trim(),
    () => undefined,
  )
  if (kubeconfig === undefined) return undefined
  const file = new KubeConfig()
  file.loadFromFile(kubeconfig)
  return { kubeconfig, context: file.getCurrentContext() }
}
