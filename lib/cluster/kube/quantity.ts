const SUFFIXES: Readonly<Record<string, number>> = {
  '': 1,
  n: 1e-9,
  u: 1e-6,
  m: 1e-3,
  k: 1e3,
  M: 1e6,
  G: 1e9,
  T: 1e12,
  P: 1e15,
  E: 1e18,
  Ki: 2 ** 10,
  Mi: 2 ** 20,
  Gi: 2 ** 30,
  Ti: 2 ** 40,
  Pi: 2 ** 50,
  Ei: 2 ** 60,
}

/** The form of a quantity. `1E` has a suffix, `1E3` has an exponent. There are never both. */
const FORM = /^([-+]?(?:\d+\.?\d*|\.\d+))(?:([eE][-+]?\d+)|([a-zA-Z]*))$/

/**
 * A quantity as a number: `500m` is 0.5 and `1Gi` is 1073741824. A number in a manifest, such as
 * 0.5, stays the same. Any other text gives 0. Kubernetes rounds up to a billionth, but this
 * function doesn't.
 */
export function quantityOf(quantity: string | number): number {
  const [, digits = '0', exponent = '', suffix = ''] = FORM.exec(String(quantity)) ?? []
  return Number(`${digits}${exponent}`) * (SUFFIXES[suffix] ?? 0)
}
