/** What a trial can do to the servers outside the lost zone, and to those that return. */
import type { Rule } from '../topology/rule.ts'

export const DOES_NOT_REJOIN: Rule = {
  id: 'does-not-rejoin',
  severity: 'high',
  isRunOnly: true,
  summary: 'The database did not become healthy again after the zone was back.',
}

export const PROBE_KILLS_RECOVERY: Rule = {
  id: 'probe-kills-recovery',
  severity: 'high',
  isRunOnly: true,
  summary:
    'After the heal, a probe killed a returning server before it had recovered or copied its data.',
}

export const DISPLACED_WITHOUT_ZONE: Rule = {
  id: 'displaced-without-zone',
  severity: 'high',
  isRunOnly: true,
  summary:
    'While a zone was down, a pod of the database in another zone was preempted, evicted, or deleted and not replaced.',
}

export const NO_RESTART_WITHOUT_ZONE: Rule = {
  id: 'no-restart-without-zone',
  severity: 'high',
  isRunOnly: true,
  summary: 'A server or proxy that was restarted while another zone was down did not serve again.',
}

export const VOLUME_FILLS_UP: Rule = {
  id: 'volume-fills-up',
  severity: 'high',
  isRunOnly: true,
  summary: 'A volume of a running database was about to fill up, so the run ended the fault.',
}

export const TRIAL_RULES: readonly Rule[] = [
  DOES_NOT_REJOIN,
  PROBE_KILLS_RECOVERY,
  DISPLACED_WITHOUT_ZONE,
  NO_RESTART_WITHOUT_ZONE,
  VOLUME_FILLS_UP,
]
