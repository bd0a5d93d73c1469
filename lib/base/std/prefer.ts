/** The items that meet a wish, or all if none does. */
export function prefer<T>(items: readonly T[], wish: (item: T) => boolean): readonly T[] {
  return items.some((item) => wish(item)) ? items.filter((item) => wish(item)) : items
}
