/** Rules about which servers form the cluster. */
import { type Fact, isCertain } from '../../base/model/fact.ts'
import { zonesOf } from '../../base/model/topology.ts'
import { listedMembers, listedNames } from '../topology/listed-members.ts'
import { objectOf } from '../topology/parts.ts'
import type { Finding, Rule, Subject } from '../topology/rule.ts'

export const FOUNDS_SECOND_CLUSTER: Rule = {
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
        fix:
          founder.fix ??
          `Remove ${setting} from ${part.kind} ${part.name}. It is meant for one start, while no other server runs.`,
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
    'The settings list more members than there are pods, or leave out pods that must be listed to vote. Or, in manifests, the names of the peers or seeds lead to none of the pods.',
  find(subject) {
    const { name, pitfalls, config, members, voters } = subject
    const listed = listedMembers(pitfalls, config).filter(isCertain)
    const all = new Set(listed.map(({ value }) => value))
    const hosts = new Set([...all].filter((host) => /\d$/.test(host)))
    if (voters.length < 2 || hosts.size === 0) return findUnknownPeers(subject)
    if (pitfalls?.listsAllVoters?.(config) && all.size < voters.length) {
      return [
        {
          reason: `The settings of ${name} list only ${all.size} of its ${voters.length} pods as members. The others vote only if they are added at run time.`,
          fix: 'Check that the running cluster has all pods as members, and list them all in the settings.',
        },
      ]
    }
    if (hosts.size <= members.length) return findUnknownPeers(subject)
    return [
      {
        reason: `The settings of ${name} list ${hosts.size} members, but only ${members.length} pods were found.`,
        fix: 'Survey all of its workloads together, or remove the members that no longer exist.',
      },
    ]
  },
}

/** Running servers may have been joined in another way, so this judges only manifests. */
function findUnknownPeers(subject: Subject): Finding[] {
  const { pitfalls, mode, parts, voters, servers, topology, around } = subject
  const joined = mode.decides === 'copies' ? servers : voters
  if (!topology.isPlanned || joined.length < 2) return []
  return parts.flatMap((part) => {
    const config = around.configOf(part)
    const unknownIn = (lists: readonly Fact<string>[] = [], needsAll = false): string[][] => {
      const names = listedNames(lists, config)
      const unknown = names.filter((labels) => !mayLeadToPod(labels, subject))
      return needsAll || unknown.length === names.length ? unknown : []
    }
    const [labels] = [
      ...unknownIn(pitfalls?.memberLists?.(config), pitfalls?.listsAllVoters?.(config)),
      ...unknownIn(pitfalls?.seedLists?.(config)),
    ]
    if (!labels) return []
    const example = `${part.members[0]?.name}.${part.shared.serviceName || part.name}`
    return {
      reason: `${part.name} looks for its peers at ${labels.join('.')}, but no pod of ${subject.name} was seen to have that name. Its servers may never form one cluster.`,
      fix: `Name the pods as in ${example}. The second part is their serviceName, which must be a headless Service that selects them.`,
      object: objectOf(part),
    }
  })
}

/** Whether a host may be one of the database's pods, or a Service of them. */
function mayLeadToPod(
  [first = '', ...domain]: readonly string[],
  { namespace, parts, around }: Subject,
): boolean {
  // Files may leave out their Services, and nobody knows the pods' addresses yet.
  const mayBeService = !/-\d+$/.test(first) && around.servicesIn(namespace).length === 0
  if (mayBeService || /^(\d|localhost$)/.test(first)) return true
  // Objects without a namespace count as those of `default`, but may be deployed anywhere.
  const isHome = (label = namespace): boolean => label === namespace || namespace === 'default'
  return parts.some(({ members, shared: { serviceName } }) =>
    members.some(({ name, pod = {} }) => {
      const selecting = around.servicesOf(pod).map(({ metadata }) => metadata?.name)
      const services = selecting.length > 0 ? selecting : [serviceName]
      if (services.includes(first) && isHome(domain[0])) return true
      const [subdomain, home] = domain
      // Only the Service of the serviceName gives the pods names.
      const isNamed =
        subdomain === undefined || (subdomain === serviceName && services.includes(subdomain))
      return [name, pod.spec?.hostname].includes(first) && isNamed && isHome(home)
    }),
  )
}

export const MEMBER_RULES: readonly Rule[] = [FOUNDS_SECOND_CLUSTER, MEMBERS_NOT_FOUND]
