/** What scripts may say to etcd. */
import type { Client } from '../../discovery/server-config/requests.ts'

export const ETCD_CLIENTS: readonly Client[] = [
  {
    program: /^etcdctl$/,
    options: /^(-w|--(endpoints|user|password|cacert|cert|key|write-out|\w+-timeout))$/,
    asks: /^(endpoint|member list|version|snapshot (save|status))\b/,
    understands: ({ text }) =>
      /^(endpoint|member (list|add|promote|update)|move-leader|get|watch|put|del|user|role|auth|alarm|defrag|compaction|snapshot (save|status)|version)\b/.test(
        text,
      ),
    leaves: /\bmember remove\b/,
  },
]
