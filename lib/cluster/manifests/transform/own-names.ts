import { mapStrings, type Place } from './map-strings.ts'
import type { ManifestObject } from '../manifest-object.ts'

/**
 * The names by which manifests refer to their own objects, and a way to change them for another
 * namespace.
 */
export interface OwnNames {
  /** The namespaces that count as the manifests' own. */
  readonly homes: ReadonlySet<string>
  /** Returns a text of the manifests in which their own names lead to the new namespace. */
  readonly rewrite: (text: string) => string
}

/** A DNS label: the form of the names of Services and namespaces. */
const LABEL = '[a-z0-9](?:[a-z0-9-]*[a-z0-9])?'

/**
 * The end of a name. `ring.orders.svc` and `ring.orders.example.com` continue after `orders`, but a
 * full stop ends the name.
 */
const END = '(?![a-z0-9-]|\\.[a-z0-9])'

/** Environment variables that contain the namespace of their own pod, by convention. */
const OWN_NAMESPACE = /^(?:(?:MY|POD|K8S|KUBE|KUBERNETES|RELEASE)_)*NAMESPACE$/

/**
 * Finds the names by which manifests reach their own Services. A chart that was rendered for the
 * namespace `orders` names its seeds `ring-0.ring.orders.svc…`. In any other namespace, it would
 * join the database in `orders`.
 *
 * @param to the namespace that everything is moved to
 */
export function ownNames(objects: readonly ManifestObject[], to: string): OwnNames {
  const namesOf = (kind: string): string[] =>
    objects.filter(({ object }) => object.kind === kind).map(({ object }) => object.metadata.name)
  const service = anyOf(namesOf('Service'))
  const set = anyOf(namesOf('StatefulSet'))

  // In `ring.orders.svc`, any namespace counts as their own, whatever the cluster's domain is.
  const long = form(`(?<![a-z0-9-])${service}\\.`, LABEL, '(?=\\.svc(?![a-z0-9-]))')
  // The same is true for `ring-0.ring.orders`, because only a namespace can come last there.
  const ofPod = form(`(?<![a-z0-9-])${set}-\\d+\\.${service}\\.`, LABEL, END)
  const homes = new Set(['default', ...namesOf('Namespace')])
  for (const { object } of objects) {
    if (object.metadata.namespace !== undefined) homes.add(object.metadata.namespace)
    mapStrings(object, (text, place) => {
      if (isOwnNamespace(text, place)) homes.add(text)
      for (const [namespace] of [...text.matchAll(long), ...text.matchAll(ofPod)]) {
        homes.add(namespace)
      }
      return text
    })
  }
  const home = anyOf(homes)
  const forms = [
    long,
    // `ring.orders`, `*.ring.orders`, but not `log.ring.orders`.
    form(`(?<![a-z0-9.-])(?:\\*\\.)?${service}\\.`, home, END),
    // `ring-1.ring.orders`, `$(POD_NAME).ring.orders`, `$HOSTNAME.ring.orders`.
    form(`(?:[\\d)}]|\\$\\w+)\\.${service}\\.`, home, END),
    // `--namespace=orders`, `"namespace": "orders"`.
    form(`\\b(?:[Nn]amespace|NAMESPACE)["']?(?:\\s*[:=]\\s*|\\s+)["']?`, home, END),
    form(`\\b(?:kubectl|helm)\\b.*\\s-n[ =]?`, home, END),
  ]
  return { homes, rewrite: (text) => forms.reduce((now, one) => now.replaceAll(one, to), text) }
}

/** Whether a string is the value of a variable that contains the namespace of its own pod. */
function isOwnNamespace(text: string, { key, beside }: Place): boolean {
  const variable = key === 'value' ? beside['name'] : key
  return (
    typeof variable === 'string' &&
    OWN_NAMESPACE.test(variable) &&
    new RegExp(`^${LABEL}$`).test(text)
  )
}

/** Matches a namespace between two texts. The texts themselves aren't part of the match. */
function form(before: string, namespace: string, after: string): RegExp {
  return new RegExp(`(?<=${before})${namespace}${after}`, 'g')
}

/** A pattern that matches any of these names. Without names it matches nothing. */
function anyOf(names: Iterable<string>): string {
  const all = [...names].map((name) => name.replaceAll('.', '\\.'))
  return all.length === 0 ? '(?!)' : `(?:${all.join('|')})`
}
