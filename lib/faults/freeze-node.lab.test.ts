import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, rmdirSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test } from 'vitest'
import { poll } from '../base/std/poll.ts'

/**
 * Runs the program that freezes a node in its own namespaces. There is a container in a pod's
 * cgroup, a kubelet that only listens, and an API server that only knows whether the pod exists.
 */
const ROOT = '/sys/fs/cgroup'
const GROUP = join(
  existsSync(`${ROOT}/cgroup.controllers`) ? ROOT : `${ROOT}/freezer`,
  `poddeadbeef-${process.pid}`,
)

beforeEach(() => {
  mkdirSync(GROUP)
})
afterEach(() =>
  poll({ what: `cgroup ${GROUP} to be empty`, budget: 'stateVisible', intervalMs: 50 }, () => {
    try {
      return { done: true, value: rmdirSync(GROUP) }
    } catch (error) {
      return { done: false, seen: error }
    }
  }),
)

const API = `let status = 200
process.on('SIGUSR2', () => { status = 401 })
require('http').createServer((_, answer) => { answer.statusCode = status; answer.end() }).listen(8001)`
const KUBELET = `require('net').createServer().listen(10250)`

const SCRIPT = `
rm -f /tmp/waits
ip link set lo up
echo 1 > /proc/sys/net/ipv4/ip_forward
"$NODE" -e "$API" & api=$!
"$NODE" -e "$KUBELET" & kubelet=$!
unshare --mount bash -c 'echo $$ > "$GROUP/cgroup.procs"; exec sleep 300' & container=$!
until (: > /dev/tcp/127.0.0.1/8001 && : > /dev/tcp/127.0.0.1/10250) 2> /dev/null; do sleep 0.1; done
show() {
  for pid in $kubelet $container; do
    [ -e /proc/$pid/stat ] && state=$(sed 's/.*) \\(.\\).*/\\1/' /proc/$pid/stat) || state=gone
    echo -n "$state "
  done
  cat /proc/sys/net/ipv4/conf/lo/forwarding
}
"$NODE" --input-type=module-typescript --eval "$(cat "$PROGRAM")" & program=$!
until [ -e /tmp/waits ]; do sleep 0.1; done
show
rm /tmp/waits
until [ "$(show)" = 'T T 0' ]; do sleep 0.1; done
show
eval "$END"
wait $program
wait $container 2> /dev/null
show
kill -9 $api $kubelet`

test.for([
  ['the pod is deleted', 'kill -USR2 $api', '600'],
  ['the container is stopped', 'kill $program', '600'],
  ['the time is up', '', '3'],
])('a node is frozen until %s', ([, END, MAX_SECONDS]) => {
  const own = ['--pid', '--fork', '--net', '--mount', '--mount-proc', '--kill-child']
  const env = {
    ...process.env,
    NODE: process.execPath,
    PROGRAM: join(import.meta.dirname, 'freeze-node.ts'),
    API,
    KUBELET,
    GROUP,
    END,
    MAX_SECONDS,
    KUBERNETES_PORT: 'http://127.0.0.1:8001',
    NODE_OPTIONS: '',
  }
  const { stdout } = spawnSync('unshare', [...own, 'bash', '-c', SCRIPT], {
    env,
    encoding: 'utf8',
    // unshare ignores SIGTERM.
    killSignal: 'SIGKILL',
    timeout: 60_000,
  })
  expect(stdout.split('\n')).toEqual(['S S 1', 'T T 0', 'S gone 1', ''])
})
