import type { V1Container, V1PodSpec } from '@kubernetes/client-node'
import type { ManifestObject } from '../manifest-object.ts'
import { textsIn } from '../without-nulls.ts'
import type { Obstacle, WithStandIns } from './stand-in.ts'
import { holdersOf, podSpecsIn, settingsText, titleOf } from './workloads.ts'

/** Settings under `net` belong to the pod, so they may change. */
const OF_THE_MACHINE =
  /\bsysctl\b[^]{0,500}\b(vm|kernel|fs)\.|sys\/(vm|kernel|fs(?!\/cgroup)|block)\/|transparent_hugepage/

/** The lab's nodes share this machine's kernel, so a pod that tunes its node would tune the machine. */
export function withoutKernelTuning(given: readonly ManifestObject[]): WithStandIns {
  const objects = structuredClone(given)
  const changes: string[] = []
  const obstacles: Obstacle[] = []
  for (const one of objects) {
    for (const spec of podSpecsIn(one)) {
      for (const container of [spec.initContainers ?? [], spec.containers].flat()) {
        if (!tunesKernel(container, spec, objects)) continue
        const what = `container ${container.name} of ${titleOf(one)}`
        if (spec.containers.includes(container) || !container.command) {
          obstacles.push({
            text: `${one.origin}: the ${what} would tune the kernel, which the lab shares with this machine.`,
            todo: 'Leave it out for the test, or take its privileges away.',
          })
          continue
        }
        if (container.securityContext) container.securityContext.privileged = false
        for (const mount of kernelMounts(container, spec))
          Object.assign(mount, { readOnly: true, recursiveReadOnly: 'IfPossible' })
        container.command = ['sh', '-c', '"$@" || true', 'sh', ...container.command]
        changes.push(
          `The lab shares this machine's kernel, so the init ${what} runs without privileges, and may fail. The answer doesn't cover its kernel settings.`,
        )
      }
    }
  }
  return { objects, changes, obstacles }
}

function tunesKernel(
  container: V1Container,
  spec: V1PodSpec,
  objects: readonly ManifestObject[],
): boolean {
  const { securityContext, command, args, lifecycle, volumeMounts } = container
  if (!securityContext?.privileged && kernelMounts(container, spec).length === 0) return false
  const volumes = spec.volumes?.filter(({ name }) => volumeMounts?.some((one) => one.name === name))
  const scripts = settingsText(holdersOf(volumes, objects))
  return OF_THE_MACHINE.test([...textsIn([command, args, lifecycle]), scripts].join(' '))
}

function kernelMounts(
  { volumeMounts = [] }: V1Container,
  { volumes = [] }: V1PodSpec,
): NonNullable<V1Container['volumeMounts']> {
  const names = [volumes]
    .flat()
    .filter(({ hostPath }) => /^\/($|(sys|proc)(\/|$))/.test(hostPath?.path ?? ''))
    .map(({ name }) => name)
  return [volumeMounts].flat().filter(({ name, readOnly }) => names.includes(name) && !readOnly)
}
