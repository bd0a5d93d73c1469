import type { Pitfalls } from '../../discovery/topology/pitfalls.ts'

export const MONGODB_PITFALLS: Pitfalls = {
  probes: {
    needsAll: [
      /\bmembers\s*\.every\(/,
      /\bmembers\s*\.(some|filter|find|forEach)\([^]{0,80}(health\s*(!==?\s*1|===?\s*0)|![a-z]+\.health)/,
      /(rs\.status|replSetGetStatus)[^]*not reachable/,
    ],
    countsMembers: /\bmembers\s*\.filter\((?![^]*\.self\b)[^]*\.length/,
    instead: `exec: { command: [mongosh, --eval, "db.adminCommand('ping')"] }`,
  },
  memberLists: (workload) => workload.variables(/^MONGODB_INITIAL_PRIMARY_HOST$/),
  listsInScripts: (scripts) =>
    scripts
      .split(/\brs\.initiate|replSetInitiate/)
      .slice(1)
      .map((call) =>
        Array.from(
          call.matchAll(/(?:\bhost\W{1,8}|\brs\.add(?:Arb)?\(\W{1,3})(?!host\b)([a-z][\w-]*)/g),
          ([, host]) => host,
        ).join(),
      ),
}
