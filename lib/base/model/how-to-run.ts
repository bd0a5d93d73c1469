/**
 * The answer to a scenario that starts outside of a run. It has its own file because that imports
 * nothing.
 */
export const HOW_TO_RUN =
  'Scenarios change a cluster, so they run only under the supervisor, which cleans up after them: ' +
  'npx zonefall run [FILTER…].'
