import { copyFile, link, readdir, rm, symlink } from 'node:fs/promises'
import { join } from 'node:path'

import { DEFAULT_VERSION, type LabVersion } from '../../../lib/base/model/kubernetes-version.ts'
import { GoModule } from '../go-build.ts'
import { KUBERNETES_PACKAGES, type KubernetesPackages, releaseOf } from '../kubernetes-packages.ts'
import type { BuildContext, Recipe } from '../recipe.ts'
import { fetchCondaPackage } from '../tools/conda-package.ts'
import { binaries, MODULE, VERSION_STAMPS } from './binaries.ts'

const COMPONENTS = {
  server: ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'],
  node: ['kube-proxy', 'kubelet'],
} as const

/** Only tests use this file of the API server, but it makes Go compile a fake client for every API group. */
const TEST_HELPER = 'pkg/admission/plugin/policy/generic/policy_test_context.go'

/** All executables of a lab with this version: its own, and hard links to the add-ons. */
export function kubernetes(version: LabVersion): Recipe {
  const packages = version === DEFAULT_VERSION ? undefined : KUBERNETES_PACKAGES[version]
  return {
    name: `kubernetes-${version}`,
    purpose: `Kubernetes ${releaseOf(version)}`,
    // Its key covers the Go module.
    dependsOn: ['binaries'],
    sources: ['lab/artifacts/recipes/kubernetes.ts'],
    parameters: packages ?? {},
    tools: packages ? { micromamba: 'client of conda-forge' } : binaries.tools,
    async build(context: BuildContext): Promise<void> {
      await (packages ? download(context, packages) : compile(context))
      const addOns = context.input('binaries')
      for (const name of await readdir(addOns))
        await link(join(addOns, name), join(context.outDir, name))
    },
  }
}

async function download(context: BuildContext, packages: KubernetesPackages): Promise<void> {
  for (const part of ['server', 'node'] as const) {
    const prefix = await fetchCondaPackage(context, {
      ...packages,
      name: `kubernetes-${part}`,
      sha256: packages.sha256[part],
    })
    for (const name of COMPONENTS[part])
      await copyFile(join(prefix, 'bin', name), join(context.outDir, name))
  }
}

async function compile(context: BuildContext): Promise<void> {
  const module = await GoModule.copyOf(context, MODULE)
  await rm(join(await module.ownCopyOf('k8s.io/apiserver'), TEST_HELPER))
  const options = [`-ldflags=-s -w ${VERSION_STAMPS.join(' ')}`, `-o=${context.outDir}/`]
  await module.build('compiling Kubernetes', ['./kubernetes'], options)
  for (const name of Object.values(COMPONENTS).flat())
    await symlink('kubernetes', join(context.outDir, name))
}
