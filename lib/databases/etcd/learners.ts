/** A learner has the data but no vote, until somebody promotes it. Only scripts show either step. */
import { type Fact, guessed } from '../../base/model/fact.ts'
import type { Configuration } from '../../discovery/server-config/configuration.ts'
import type { Role } from '../../discovery/topology/system.ts'
import { ETCD } from './settings.ts'

export function addsLearner(scripts: string): boolean {
  return /\bmember\s+add\b[^]*?--learner(?![\w-]|=false)/.test(scripts)
}

/** The founders of a cluster vote, even if their script adds later pods as learners. */
export function learnerRole(workload: Configuration): Fact<Role> | undefined {
  const onlyJoins = workload.settings(ETCD).only('initial-cluster-state')?.value === 'existing'
  return onlyJoins && addsLearner(workload.text) && !workload.mentions(/\bmember\s+promote\b/)
    ? guessed({ votes: false, mayLead: false })
    : undefined
}
