/** These take the callback's result for true or false, and any promise is true. */
const TESTING_METHODS: ReadonlySet<string> = new Set([
  'every',
  'some',
  'filter',
  'find',
  'findIndex',
  'findLast',
  'findLastIndex',
])
/** Enough for the fixtures' own frames, and for a few helper functions of the scenario. */
const MAX_FRAMES = 10

/** The method of an array, such as `every`, whose callback makes the present call, if one does. */
export function testingMethodOfCaller(): string | undefined {
  // oxlint-disable-next-line typescript/unbound-method -- It is only put back.
  const { prepareStackTrace, stackTraceLimit } = Error
  const holder: { stack?: readonly NodeJS.CallSite[] } = {}
  // getCallSites() of node:util leaves out the engine's own functions.
  Error.prepareStackTrace = (_error, sites) => sites
  Error.stackTraceLimit = MAX_FRAMES
  try {
    Error.captureStackTrace(holder)
    return (holder.stack ?? [])
      .filter((site) => site.getTypeName() === 'Array')
      .map((site) => site.getFunctionName() ?? '')
      .find((name) => TESTING_METHODS.has(name))
  } finally {
    Object.assign(Error, { prepareStackTrace, stackTraceLimit })
  }
}
