/** What an operator may need at run time, although no file has it. */
import { z } from 'zod'
import type { Installation } from '../../cluster/manifests/given-operators.ts'
import { isDefinedIn } from '../../cluster/manifests/defined-kinds.ts'
import type { ManifestObject } from '../../cluster/manifests/manifest-object.ts'
import { mapObjects } from '../../cluster/manifests/transform/map-objects.ts'
import { isRecord } from '../../base/std/fields.ts'
import type { Inventory } from '../../discovery/recognition/inventory.ts'

const texts = z.array(z.string()).default([])
const roleSchema = z.object({
  rules: z.array(z.object({ apiGroups: texts, resources: texts, verbs: texts })),
})

/** The rules of a Role or ClusterRole that let its holder create such a resource. */
export function rulesToCreate(
  { object }: ManifestObject,
  group: string,
  resource: string,
): z.infer<typeof roleSchema>['rules'] {
  const has = (list: readonly string[], wanted: string): boolean =>
    list.includes(wanted) || list.includes('*')
  return (roleSchema.safeParse(object).data?.rules ?? []).filter(
    ({ apiGroups, resources, verbs }) =>
      has(apiGroups, group) && has(resources, resource) && has(verbs, 'create'),
  )
}

/** One sentence for each need. They are no refusals, because only the operator knows whether it has them. */
export function unmetNeeds(
  installations: readonly Installation[],
  inventories: readonly Inventory[],
): string[] {
  const installed = installations.flatMap(({ objects }) => objects)
  const group = 'cert-manager.io'
  const withoutIssuer = isDefinedIn({ apiVersion: `${group}/v1` }, installed)
    ? []
    : installations.filter(({ objects }) =>
        objects
          .flatMap((one) => rulesToCreate(one, group, 'certificates'))
          .some(({ apiGroups }) => apiGroups.includes(group)),
      )
  return [
    ...withoutIssuer.map(
      ({ path }) =>
        `${path}: this operator may create Certificates while it runs, and nothing would issue them. If your database needs them, install cert-manager with an earlier --operator.`,
    ),
    ...inventories.flatMap(({ operator, objects }) =>
      operator ? missingSecrets(operator.one, [...objects, ...installed]) : [],
    ),
  ]
}

/** Operators name a Secret in fields such as `secretName`, `sslSecretName` and `superuserSecretRef.name`. */
function missingSecrets(
  { object, origin }: ManifestObject,
  all: readonly ManifestObject[],
): string[] {
  const named = new Set<string>()
  mapObjects(object, (item) => {
    for (const [field, value] of Object.entries(item)) {
      const isReference = /Secret(Ref)?$/.test(field) && isRecord(value)
      const name: unknown = isReference ? value['name'] : /secrets?Name$/i.test(field) && value
      if (typeof name === 'string') named.add(name)
    }
    return item
  })
  for (const { object: other } of all)
    if (other.kind === 'Secret') named.delete(other.metadata.name)
  return [...named]
    .filter((name) => name !== '')
    .map(
      (name) =>
        `${origin}: ${object.kind} ${object.metadata.name} names Secret ${name}, which is in no file. Unless its operator creates it, add one with values for the test.`,
    )
}
