import cassandra from 'cassandra-driver'
import type { ConsistencyLevel } from '../../../base/model/cassandra-settings.ts'

const { consistencies } = cassandra.types

/** The protocol's number for each level. */
export const CONSISTENCY_CODE: Readonly<Record<ConsistencyLevel, number>> = {
  ONE: consistencies.one,
  TWO: consistencies.two,
  THREE: consistencies.three,
  QUORUM: consistencies.quorum,
  ALL: consistencies.all,
  LOCAL_ONE: consistencies.localOne,
  LOCAL_QUORUM: consistencies.localQuorum,
  EACH_QUORUM: consistencies.eachQuorum,
}
