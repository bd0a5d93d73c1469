import { identify } from '../topology/catalog.ts'
import type { Product as ListedProduct, System } from '../topology/system.ts'

export interface Product extends ListedProduct {
  readonly system: System
  /** The name of the definition that tests it; undefined if it only looks like that database. */
  readonly engine: string | undefined
}

export function productOf(image: string): Product | undefined {
  const { system, product } = identify(image) ?? {}
  if (!system || !product) return undefined
  return { ...product, system, engine: product.looksLike === undefined ? system.name : undefined }
}

/** The name for an answer: `MariaDB` if that is the only product of this database in the images. */
export function productTitle(
  { name, title }: { readonly name: string; readonly title: string },
  images: readonly string[],
): string {
  const own = images.map(productOf).filter((one) => one?.engine === name)
  const [only, ...others] = new Set(own.map((one) => one?.title))
  return only !== undefined && others.length === 0 ? only : title
}
