import { join } from 'node:path'
import { $ } from 'zx'
import { INSTALL_ROOT } from '../../lib/base/std/installation.ts'
import { labKubectl } from '../benches/lab-kubectl.ts'

/** Boots a lab whose DNS has one pod, for a run of Patroni. The lab goes down when this is disposed. */
export async function labWithOneDnsPod(env: NodeJS.ProcessEnv): Promise<AsyncDisposable> {
  const shell = $({ env, timeout: '20m' })
  const lab = [process.execPath, join(INSTALL_ROOT, 'lib/cli/main.ts'), 'lab']
  await using stack = new AsyncDisposableStack()
  stack.defer(async () => void (await shell`${lab} down`))
  await shell`${lab} up --images patroni`
  const kubeconfig = (await shell`${lab} kubeconfig`).stdout.trim()
  const kubectl = [await labKubectl(), '--kubeconfig', kubeconfig, '--namespace', 'kube-system']
  await shell`${kubectl} scale deployment coredns --replicas=1`
  await shell`${kubectl} wait deployment coredns ${'--for=jsonpath={.status.replicas}=1'} --timeout=2m`
  return stack.move()
}
