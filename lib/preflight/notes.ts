import type { Zone } from '../model/target.ts'
import type { AccountFacts, PluginPolicies } from './facts.ts'

/** Notes on the nodes in scope, and on the credentials that act on them. */
export function notesOf(
  groups: readonly string[],
  zones: readonly Zone[],
  account: AccountFacts | undefined,
): string[] {
  const nodes = zones.flatMap((zone) => zone.nodes)
  return [
    `In scope are ${nodes.length} nodes of the node groups ${groups.join(', ')}: ${nodes.map(({ name }) => name).join(', ')}.`,
    ...(account
      ? [
          `Faults act as ${account.identity.arn} in account ${account.identity.account}, ${account.region}.`,
        ]
      : []),
    ...(account?.identity.isFixedSession && account.identity.expiresAt === undefined
      ? ['The AWS credentials belong to a session, and it is unknown when it ends.']
      : []),
  ]
}

/** Notes that there are policies of plug-ins. Zonefall can't tell whom they cut off. */
export function pluginNotes({ found, unseen }: PluginPolicies): string[] {
  return [
    ...(found.length === 0
      ? []
      : [
          `Not evaluated: whether these policies keep the run's pods from reaching each other: ${found.join(', ')}.`,
        ]),
    ...(unseen.length === 0
      ? []
      : [
          `Not checked: this user may not list these kinds of policies, which could keep the run's pods from reaching each other: ${unseen.join(', ')}.`,
        ]),
  ]
}
