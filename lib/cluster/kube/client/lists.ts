import type { KubernetesObject, V1ListMeta } from '@kubernetes/client-node'

/** Objects in one answer, the same as kubectl's. */
export const PAGE_SIZE = 500

export interface List<T = KubernetesObject> {
  items: T[]
  metadata?: V1ListMeta
}

/** A method of a typed client, such as `listNode`. */
export type ListCall = (query?: Readonly<Record<string, unknown>>) => Promise<List>

/** The same typed client with other list methods. */
export function withLists<Api extends object>(
  api: Api,
  replace: (call: ListCall, method: string) => ListCall,
): Api {
  return new Proxy(api, {
    get: (target, name): unknown => {
      const value: unknown = Reflect.get(target, name)
      const isList = typeof name === 'string' && /^list(?!.*WithHttpInfo$)/.test(name)
      return isList && typeof value === 'function' ? replace(value.bind(target), name) : value
    },
  })
}

/** A client whose lists are read in pages. A caller that gives a `limit` gets only that page. */
export function paged<Api extends object>(api: Api): Api {
  return withLists(api, (call, method) => (query = {}) => {
    if (query['limit'] !== undefined) return call(query)
    return allPages(async (next) => {
      const page = await call({ ...query, limit: PAGE_SIZE, _continue: next })
      // They take up to half of a pod's memory, and nothing reads them.
      if (method === 'listPodForAllNamespaces')
        for (const { metadata } of page.items) if (metadata) Object.assign(metadata, NO_MANAGERS)
      return page
    })
  })
}

const NO_MANAGERS = { managedFields: undefined }

/** Joins the pages of a list. They all show the moment of the first one. */
export async function allPages<Page extends List<unknown>>(
  read: (next: string | undefined) => Promise<Page>,
): Promise<Page> {
  let page = await read(undefined)
  const { items } = page
  for (let next = nextOf(page); next; next = nextOf(page)) {
    page = await read(next)
    items.push(...page.items)
  }
  return Object.assign(page, { items })
}

/** The typed clients rename the field. */
function nextOf({
  metadata,
}: {
  metadata?: V1ListMeta & { continue?: string }
}): string | undefined {
  return metadata?._continue ?? metadata?.continue
}
