/** Rules about which servers form the cluster. */
import { isCertain } from '../../base/model/fact.ts'
import { zonesOf } from '../../base/model/topology.ts'
import { listedMembers } from '../topology/listed-members.ts'
import { objectOf } from '../topology/parts.ts'
import type { Finding, Rule } from '../topology/rule.ts'

const FOUNDS_SECOND_CLUSTER: Rule = {
  id: 'founds-second-cluster',
  severity: 'high',
  isDoubt: true,
  summary:
    'A setting for the first start or for a recovery is still on, so a server that returns founds a cluster of its own. Medium if it may refuse to start instead. Low if it is unclear whether a script prevents that.',
  find: ({ name, pitfalls, parts, members, around }) =>
    parts.flatMap((part): Finding[] => {
      const founder = pitfalls?.founder?.(around.configOf(part))
      if (!founder || members.length < 2) return []
      const { setting, isForced } = founder
      if (founder.isUnclear) {
        const reason = `A script of ${name} may use ${setting}, and it is unclear whether it does so while other servers run.`
        const fix =
          'Use that setting only if no other server answers. A run shows whether a server rejoins.'
        return [{ severity: 'low', reason, fix, object: objectOf(part) }]
      }
      const cause = `With ${setting}, a server of ${name} doesn't join the others when its zone returns.`
      const advice = {
        fix: `Remove ${setting} from ${part.kind} ${part.name}. It is meant for one start, while no other server runs.`,
        object: objectOf(part),
      }
      if (!isForced) {
        const reason = `${cause} It may found a second cluster, or refuse to start.`
        return [{ severity: 'medium', reason, ...advice }]
      }
      const reason = `${cause} It founds a second cluster, and the writes to one of the two are lost.`
      return [{ reason, ...advice, zones: zonesOf(part.members), effect: 'data-loss' }]
    }),
}

const MEMBERS_NOT_FOUND: Rule = {
  id: 'members-not-found',
  severity: 'low',
  isDoubt: true,
  isSurveyOnly: true,
  summary:
    'The settings list more members than there are pods, or leave out pods that must be listed to vote. So the zones of the voters are unknown.',
  find({ name, pitfalls, config, members, voters }) {
    const listed = listedMembers(pitfalls, config).filter(isCertain)
    const all = new Set(listed.map(({ value }) => value))
    const hosts = new Set([...all].filter((host) => /\d$/.test(host)))
    if (voters.length < 2 || hosts.size === 0) return []
    if (pitfalls?.listsAllVoters && all.size < voters.length) {
      return [
        {
          reason: `The settings of ${name} list only ${all.size} of its ${voters.length} pods as members. The others vote only if they are added at run time.`,
          fix: 'Check that the running cluster has all pods as members, and list them all in the settings.',
        },
      ]
    }
    if (hosts.size <= members.length) return []
    return [
      {
        reason: `The settings of ${name} list ${hosts.size} members, but only ${members.length} pods were found.`,
        fix: 'Survey all of its workloads together, or remove the members that no longer exist.',
      },
    ]
  },
}

export const MEMBER_RULES: readonly Rule[] = [FOUNDS_SECOND_CLUSTER, MEMBERS_NOT_FOUND]
