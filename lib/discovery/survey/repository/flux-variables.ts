import { listAt, recordAt, textAt } from '../../../base/std/fields.ts'
import type { ManifestObject } from '../../../cluster/manifests/manifest-object.ts'
import { isSops } from '../../../cluster/manifests/read/encrypted.ts'
import { fileOf, type Source } from '../../../cluster/manifests/repository/source.ts'
import type { Install } from './gitops.ts'
import { withVariable } from './unread-files.ts'

export interface FluxVariables extends Pick<Source, 'unsettled' | 'noCommand'> {
  readonly values: ReadonlyMap<string, string>
}

/** Finds objects by a key such as `ConfigMap cluster-vars`. */
interface Lookup {
  /** As it is rendered in a source that leads to this installation. */
  applied(key: string): ManifestObject | undefined
  /** As they are in the files. */
  known(key: string): readonly ManifestObject[]
  /** Whether those sources also install the folder of this object. */
  isBeside(one: ManifestObject): boolean
}

/**
 * The variables of `postBuild`. A ConfigMap counts if a parent has it, if only one has its name, or if the same
 * cluster installs only one of them.
 */
export function fluxVariables({ postBuild, by }: Install, lookup: Lookup): FluxVariables {
  const references = listAt(postBuild, 'substituteFrom').map((from) => {
    const key = `${textAt(from, 'kind')} ${textAt(from, 'name')}`
    const [applied, known] = [lookup.applied(key), lookup.known(key)]
    const [only] =
      [known, known.filter((one) => lookup.isBeside(one))].find(({ length }) => length === 1) ?? []
    const found = applied ?? only
    const isReadable = key.startsWith('ConfigMap ') && !isSops(found?.object)
    return {
      key,
      candidates: applied ? [applied] : known,
      data: isReadable ? recordAt(found?.object, 'data') : {},
    }
  })
  const own = recordAt(postBuild, 'substitute')
  const entries = [...references.map(({ data }) => data), own].flatMap((one) => Object.entries(one))
  const texts = entries.map(([name, value]) => [name, String(value)] as const)
  const shared = references.find(({ data }) => Object.keys(data).length > 0)
  return {
    values: new Map(texts.filter(([, value]) => !value.includes('${'))),
    unsettled: ({ name }) => {
      const lead = `The survey used the default of \${${name}}, but`
      const sets = ({ object }: ManifestObject): boolean =>
        ['data', 'stringData'].some((field) => name in recordAt(object, field))
      const setter =
        references.flatMap(({ candidates }) => candidates).find(sets) ??
        (name in own ? by : undefined)
      const [path, command] = [fileOf((setter ?? by).origin), withVariable(name)]
      if (setter) return { path, reason: `${lead} ${path} sets that variable.`, command }
      const absent = references.find(({ candidates }) => candidates.length === 0)
      return (
        absent && {
          path,
          reason: `${lead} the ${absent.key} may set it, which is in no file.`,
          command,
        }
      )
    },
    ...(shared && {
      noCommand: `Without a cluster, Flux takes no variables from the ${shared.key}. Set them, and pipe the manifests through flux envsubst into npx zonefall run -f -.`,
    }),
  }
}
