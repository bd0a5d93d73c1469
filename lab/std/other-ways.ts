/** The advice with which the lab refuses a host. */
import { ARCHITECTURE_TITLES, architectureOf } from '../../lib/base/model/architectures.ts'

export const IN_CONTAINER =
  'In a clone of zonefall, `npm run container` runs the lab in a privileged container of Docker or Podman.'

export const PRIVILEGED =
  'A container needs --privileged. In a clone of zonefall, `npm run container` and the dev container have all that the lab needs.'

const WITHOUT_LAB =
  'Without a lab, `npx zonefall survey -f FOLDER` finds risks, `--target eks` tests EKS, and `--target kubeconfig` tests a cluster such as kind (docs/guides/other-clusters.md in the manual).'

/** What works on a machine whose processor, system or kernel the lab can't use. */
export function otherWays({ platform, arch }: Pick<NodeJS.Process, 'platform' | 'arch'>): string {
  const toLab =
    architectureOf(arch) === undefined
      ? `A container on this machine doesn't help. Use Linux on ${ARCHITECTURE_TITLES}, such as a GitHub Codespace of zonefall's repository.`
      : platform === 'win32'
        ? 'Use Debian or Ubuntu in WSL2.'
        : platform === 'linux'
          ? 'Boot a newer kernel, or use a virtual machine. A container has the same kernel as its host.'
          : IN_CONTAINER
  return `${toLab} ${WITHOUT_LAB}`
}
