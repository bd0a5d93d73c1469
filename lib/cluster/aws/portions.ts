/** EC2 refuses a call with more values in its filters: FilterLimitExceeded. */
const MOST_FILTER_VALUES = 200

/**
 * Splits values into portions that one call accepts. No values give no portion, because EC2 would
 * then list everything.
 */
export function inPortions<Value extends string>(
  values: readonly Value[],
  most: number = MOST_FILTER_VALUES,
): readonly Value[][] {
  return Array.from({ length: Math.ceil(values.length / most) }, (_, index) =>
    values.slice(index * most, (index + 1) * most),
  )
}
