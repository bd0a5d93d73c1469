import { type Architecture, HOST_ARCHITECTURE } from '../../base/model/architectures.ts'
import { PreflightError } from '../../base/model/errors.ts'
import { DEFAULT_VERSION, soonestOn } from '../../base/model/kubernetes-version.ts'
import type { TargetOptions } from '../project/choose-target.ts'

/** Says so if the lab has no such Kubernetes for this kind of machine. */
export function lackOfVersion(
  version: string,
  { lacks, title }: Architecture = HOST_ARCHITECTURE,
): string | undefined {
  return lacks.includes(`kubernetes-${version}`)
    ? `The lab has no Kubernetes ${version} for ${title}.`
    : undefined
}

/** @throws PreflightError if the lab lacks this version */
export function refuseLackingVersion(version: string, architecture?: Architecture): void {
  const lack = lackOfVersion(version, architecture)
  if (lack) throw new PreflightError(lack, { hint: `Add --kubernetes ${DEFAULT_VERSION}.` })
}

/** Says which Kubernetes a run would boot. */
export function labVersionNote(
  { kubernetes, anyKubernetes }: Pick<TargetOptions, 'kubernetes' | 'anyKubernetes'>,
  architecture: Architecture = HOST_ARCHITECTURE,
): string {
  const soonest = soonestOn(architecture)
  return kubernetes === undefined && anyKubernetes && soonest !== DEFAULT_VERSION
    ? `The lab runs Kubernetes ${soonest}, or ${DEFAULT_VERSION} if it has only that version or comes from an archive.`
    : `The lab runs Kubernetes ${kubernetes ?? DEFAULT_VERSION}.`
}
