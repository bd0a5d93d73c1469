import { PreflightError } from '../../../base/model/errors.ts'
import type { ManifestObject } from '../manifest-object.ts'
import { NUMBER, substitute } from '../repository/variables.ts'

/** Kinds whose names must be DNS subdomains. Some others, such as roles, allow more. */
const STRICT_KINDS =
  /^(StatefulSet|Deployment|Job|Pod|Service|ConfigMap|Secret|PersistentVolumeClaim|Cluster|Pooler)$/
const SUBDOMAIN = /^[a-z\d]([a-z\d.-]{0,251}[a-z\d])?$/

const SUBSTITUTE =
  'A run substitutes no variables. Do that first: NAME=value flux envsubst < FILE | npx zonefall run -f -'

/** @throws PreflightError for a name that Kubernetes refuses, and for a variable in place of a name or a number */
export function refuseInvalidNames(objects: readonly ManifestObject[]): void {
  for (const one of objects) {
    const { kind = '', metadata } = one.object
    const what = `${one.origin}: ${kind} ${metadata.name}`
    const variable = substitute(one).variables?.find(
      ({ field }) =>
        field === 'metadata.name' ||
        (STRICT_KINDS.test(kind) &&
          field.startsWith('spec.') &&
          NUMBER.test(field.split('.').at(-1) ?? '')),
    )
    if (variable) {
      throw new PreflightError(
        `${what}: ${variable.field} has the variable \${${variable.name}}.`,
        { hint: SUBSTITUTE },
      )
    }
    if (!STRICT_KINDS.test(kind) || SUBDOMAIN.test(metadata.name)) continue
    throw new PreflightError(
      `${what}: the name may only have lowercase letters, digits, "-" and ".".`,
      {
        hint: /[$%{]|__/.test(metadata.name)
          ? SUBSTITUTE
          : 'It must also begin and end with a letter or a digit.',
      },
    )
  }
}
