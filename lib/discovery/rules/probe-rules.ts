/** A probe that asks about other members lets one lost zone take the pods of all zones. */
import { zonesOf } from '../../base/model/topology.ts'
import { NOTICED_AFTER_SECONDS } from '../../cluster/kube/node-taints.ts'
import { dataOf } from '../server-config/pod-config.ts'
import { type Probe, probesOf } from '../server-config/probes.ts'
import { objectOf, type Part } from '../topology/parts.ts'
import type { Finding, Rule, Subject } from '../topology/rule.ts'
import { zonesText } from './findings.ts'
import { needOf } from './probe-needs.ts'

export const PROBE_NEEDS_OTHERS: Rule = {
  id: 'probe-needs-others',
  severity: 'high',
  isDoubt: true,
  summary:
    'A liveness or readiness probe asks about other members, so the pods of all zones fail it when one zone is lost. Low if it is unclear how many it needs.',
  find(subject) {
    const { namespace, parts, members, around } = subject
    if (zonesOf(members).length < 2) return []
    return parts.flatMap((part) =>
      probesOf(part.template, (name) => dataOf(around.object('ConfigMap', namespace, name)))
        .filter((probe) => hasEffect(probe, part, subject))
        .flatMap((probe) => findingsOf(probe, part, subject)),
    )
  },
}

export const RESTARTS_WITHOUT_ZONE: Rule = {
  id: 'restarts-without-zone',
  severity: 'high',
  isRunOnly: true,
  summary:
    'While a zone was down or came back, containers in the other zones crashed, ran out of memory or failed their liveness probes.',
}

/** Readiness means nothing to a Service that publishes all addresses. */
function hasEffect({ kind }: Probe, { members }: Part, { around }: Subject): boolean {
  const services = members.flatMap(({ pod }) => (pod ? around.servicesOf(pod) : []))
  const ignoresIt =
    services.length > 0 && services.every(({ spec }) => spec?.publishNotReadyAddresses)
  return kind === 'liveness' || !ignoresIt
}

function findingsOf(probe: Probe, part: Part, subject: Subject): Finding[] {
  const { members, topology } = subject
  const { need, signs } = needOf(probe, part, members)
  if (need === undefined && probe.isUnderstood) return []
  const which = `The ${probe.kind} probe of container ${probe.container} in ${part.name}`
  const fix = `Let that probe ask only about its own server${signs ? `:\n${signs.instead}` : ', at 127.0.0.1.'}`
  const object = objectOf(part)
  if (need === undefined) {
    const reason = `${which} has a script that zonefall can't follow, so it may ask about other members.`
    return [{ severity: 'low', reason, fix, object }]
  }
  if (need === 'unclear') {
    const reason = `${which} asks about other members, and it is unclear whether it passes without a zone.`
    return [{ severity: 'low', reason, fix, object }]
  }
  const zones =
    'each' in need
      ? zonesOf(need.each)
      : zonesOf(members).filter(
          (lost) => members.filter(({ zone }) => zone !== lost).length < need.count,
        )
  if (zones.length === 0) return []
  const result =
    probe.kind === 'liveness'
      ? 'the kubelets restart the healthy servers again and again'
      : 'the healthy pods leave their Services'
  const reason = `${which} asks about other members. About ${probe.seconds} s after the loss of ${zonesText(topology, zones)}, ${result}.`
  // The other members may count a lost one for as long as Kubernetes does.
  const needs = { darkMs: (NOTICED_AFTER_SECONDS + probe.seconds) * 1000 }
  return [{ reason, fix, object, zones, effect: 'outage', needs }]
}
