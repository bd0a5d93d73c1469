import { minorVersion } from '../../../base/model/kubernetes-version.ts'

/**
 * Whether EKS charges extra for a Kubernetes version. Standard support ends on 2026-12-02 for 1.34,
 * and on 2027-08-02 for 1.36 (EKS User Guide, release calendar). For other versions the date is an
 * estimate, from one release every four months.
 */
export function isInExtendedSupport(version: string, now: Date): boolean {
  const monthsLater = 4 * (minorVersion(version) - 34)
  return now.getTime() >= Date.UTC(2026, 11 + monthsLater, 2)
}
