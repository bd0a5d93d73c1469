/** What scripts may say to Valkey, Redis and Sentinel. */
import type { Client } from '../../discovery/server-config/requests.ts'

/** Questions, commands about data, and those that make a server join or hand over. */
const HARMLESS =
  /^(PING|INFO|ROLE|GET|SET|DEL|(BG|LAST)?SAVE|SHUTDOWN|CLIENT|REPLICAOF|SLAVEOF|FAILOVER|CONFIG (GET|REWRITE)|SENTINEL (GET-MASTER-ADDR-BY-NAME|MASTERS?|REPLICAS|SLAVES|SENTINELS|CKQUORUM|MYID|RESET|FAILOVER)|CLUSTER (INFO|NODES|MYID|SLOTS|SHARDS|MEET|ADDSLOTS\w*|REPLICATE|FAILOVER|SET-CONFIG-EPOCH)|create|check|add-node|\S+\.rdb)\b/i

export const VALKEY_CLIENTS: readonly Client[] = [
  {
    program: /^(redis|valkey)-cli$/,
    options: /^(-[hpasnut]|--(user|pass|cacert|cert|key|sni))$/,
    asks: /^(PING|INFO|ROLE|(BG|LAST)?SAVE|CLUSTER (INFO|NODES))\b/i,
    // The rules read the settings that the scripts of the servers' own pods mention.
    understands: ({ text }, { setsUpServer }) =>
      HARMLESS.test(text) ||
      (setsUpServer && /^(CONFIG SET|SENTINEL (SET|MONITOR)) \w/i.test(text)),
    leaves: /^(CLUSTER (FORGET|RESET)|del-node)\b/i,
  },
]
