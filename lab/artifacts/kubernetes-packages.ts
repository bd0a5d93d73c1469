import { DEFAULT_VERSION, type LabVersion } from '../../lib/base/model/kubernetes-version.ts'
import { GO_MODULES } from './versions.ts'

/** A release of Kubernetes in conda-forge. */
export interface KubernetesPackages {
  readonly version: string
  readonly build: string
  /** The SHA-256 of `kubernetes-server` and of `kubernetes-node`. */
  readonly sha256: Readonly<Record<'server' | 'node', string>>
}

export const KUBERNETES_PACKAGES: Readonly<
  Record<Exclude<LabVersion, typeof DEFAULT_VERSION>, KubernetesPackages>
> = {
  '1.31': {
    version: '1.31.4',
    build: 'h6d84b8b_0',
    sha256: {
      server: 'ff4ff75dcfa1b8642d89129c31eca5b10898364553d1e4a8815766a5e8a636f8',
      node: '9e274292d2ea18eafc4901e1343a4efd36bb8ed441d2cdd24498a3ec4d421006',
    },
  },
  '1.32': {
    version: '1.32.3',
    build: 'h6d84b8b_0',
    sha256: {
      server: '2eef4c59ad4505b7b42c3e5aff72bb62fffa1d1c58f8ed8c90a339ff5f58cf6d',
      node: '063ee1d817ee574d52bc037651c96b7dcb7c832fc228fb705bc52a88fec86786',
    },
  },
  '1.33': {
    version: '1.33.4',
    build: 'hc050d84_0',
    sha256: {
      server: 'a961963d4f91b4763933e3ca79fe67572a9a3a3826b1dfea4e159d0aca2f4cb9',
      node: '9b18045f00f969cfd1691a7744bdd536e531c80b01178b73fadfc3fc181cb8aa',
    },
  },
  '1.34': {
    version: '1.34.3',
    build: 'h6950dcc_0',
    sha256: {
      server: '631a0431adb3dde7c9599b4dc0f8b8b2c53d2c7bb3b1dc558f66adef0024c907',
      node: 'd1f62e267993e810823d9feecd9937b0295115d285a703e345630a9df4131c16',
    },
  },
}

/** The version as the API server reports it: `v1.31.4`. */
export function releaseOf(version: LabVersion): string {
  return version === DEFAULT_VERSION
    ? GO_MODULES['k8s.io/kubernetes'].version
    : `v${KUBERNETES_PACKAGES[version].version}`
}
