/**
 * Lists or signals all processes of a container. It runs in that container, or in a pod that sees
 * the node's processes, and uses only what is built into a shell.
 *
 * A process belongs to the container if the path of its cgroup has the container's id. A cgroup
 * namespace hides that id from the container itself, and shows all other cgroups with `/..`.
 * CRI-O's monitor has the id too, but is outside.
 *
 * STOP spares the commands that the runtime is starting or running in the container. It would wait
 * minutes for a paused probe, and so delay the restart. Each command is a session whose leader has
 * the same parent as the container's first process. With hostPID, a daemon looks the same, so
 * running commands are paused too.
 *
 * STOP and CONT are repeated until two passes find nothing to do, because processes fork meanwhile.
 * KILL follows a STOP, so that no process forks, or reacts to the end of another.
 *
 * PID 1 ignores STOP and KILL from inside (pid_namespaces(7)). From there, they are sent only if it
 * has a child and no socket, so that it can't be a part of the server.
 */
export const PROCESS_SCRIPT = `
action=$1 id=$2 from=$3
has() {
  while read -r line; do
    case $line in *conmon-"$id"*) return 2 ;; *"$2"*) return 0 ;; esac
  done < /proc/$1/cgroup && return 1
  return 2
}
belongs() { has $1 "$id"; }
if [ $from = inside ] && ! has $$ "$id"; then belongs() { has $1 :/..; [ $? = 1 ]; }; fi
scan() {
  rows= members= commands= all= awake= stopped= child= spared=
  for dir in /proc/[0-9]*; do
    pid=\${dir#/proc/}
    [ $pid != $$ ] && belongs $pid && read -r stat < $dir/stat || continue
    case $stat in *'(runc'* | *'(exe)'* | *'('[0-9]*)
      read -r line < $dir/cmdline
      case $line in *runc*init) continue ;; esac
    esac
    set -- \${stat##*) }
    rows="$rows $pid,$1,$2,$4,\${20}" members="$members $pid "
  done 2> /dev/null
  [ $action = STOP ] && find_commands
  for row in $rows; do
    split $row
    case $commands in *" $session "*) continue ;; esac
    case $pid$action in 1STOP | 1KILL) spared=1; continue ;; esac
    all="$all $pid"
    [ $parent = 1 ] && child=1
    case $state in T) stopped="$stopped $pid" ;; R | S) awake=1 ;; esac
  done
}
split() { IFS=,; set -- $1; unset IFS; pid=$1 state=$2 parent=$3 session=$4 ticks=$5; }
find_commands() {
  first=
  for row in $rows; do
    split $row
    case $members in *" $parent "*) continue ;; esac
    [ $pid = $session ] || continue
    if [ -z "$first" ] || [ $ticks -lt $since ]; then first=$pid since=$ticks runtime=$parent; fi
  done
  [ "$first" ] || return
  if [ $from = node ]; then
    while read -r key outer inner; do [ $key = NSpid: ] && break; done < /proc/$first/status
    [ "$inner" ] || return
  fi
  for row in $rows; do
    split $row
    [ $parent = $runtime ] && [ $pid != $first ] && commands="$commands $pid "
  done
}
list() {
  for pid in $all; do
    inner=$pid pending=0
    while read -r key value; do
      case $key in NSpid:) inner=\${value##*[!0-9]} ;; ShdPnd:) pending=$value; break ;; esac
    done < /proc/$pid/status && read -r stat < /proc/$pid/stat && printf '%s\\n' "$inner $pending $stat"
  done 2> /dev/null
}
fail() { echo "$1" >&2; exit 1; }
scan
if [ "$spared" ]; then
  [ "$child" ] && [ -e /proc/1/fd/1 ] || fail 'PID 1 may be the server.'
  for file in /proc/1/fd/*; do [ -S $file ] && fail 'PID 1 may be the server.'; done
fi
[ "$all" ] || fail 'No process of the container was found.'
case $action in
  list) list ;;
  KILL) kill -STOP $all; scan; said=$(list); kill -KILL $all; echo "$said" ;;
  *)
    quiet=0 passes=0
    while [ $quiet -lt 2 ]; do
      [ $((passes += 1)) -le 1000 ] || fail "Some processes do not react to $action."
      before=$all
      if [ $action = STOP ]; then
        kill -STOP $all; scan; left=$awake
        [ "$all" = "$before" ] || left=1
      else
        kill -CONT $all; scan; left=$stopped
      fi 2> /dev/null
      if [ "$left" ]; then quiet=0; else quiet=$((quiet + 1)); fi
    done
    list
esac
exit 0
`

export type ProcessAction = 'list' | 'STOP' | 'CONT' | 'KILL'

export interface ListedProcess {
  /** Its number inside the container. */
  readonly pid: number
  readonly program: string
  /** Clock ticks since boot. They tell apart two processes that had the same number. */
  readonly startTicks: string
  /** `blocked` waits in the kernel, and obeys its signals before it does anything else. */
  readonly state: 'awake' | 'stopped' | 'blocked' | 'ending'
}

/** @param containerId as in a pod's status: `containerd://…` */
export function processCommand(
  action: ProcessAction,
  containerId: string,
  from: 'inside' | 'node',
): string[] {
  // An empty or short id would match the cgroups of others.
  const id = /:\/\/([\w-]{12,})$/.exec(containerId)?.[1]
  if (id === undefined) throw new Error(`"${containerId}" is not the id of a container.`)
  return ['sh', '-c', PROCESS_SCRIPT, 'sh', action, id, from]
}

const PF_EXITING = 0x4
const PENDING_KILL = 0x100
const STATES: Readonly<Record<string, ListedProcess['state']>> = {
  T: 'stopped',
  t: 'stopped',
  D: 'blocked',
}

/**
 * Parses the script's output, and puts the oldest process first. Each line has a number, the
 * pending signals and /proc/PID/stat, where the program's name may contain anything (proc(5)).
 */
export function parseProcesses(text: string): ListedProcess[] {
  return [...text.matchAll(/^(\d+) ([\da-f]+) \d+ \((.*)\) (.*)$/gm)]
    .map(([, pid, pending = '', program = '', rest = '']): ListedProcess => {
      const { 0: letter = '', 6: flags, 19: startTicks = '' } = rest.split(' ')
      // A stopped process wakes up to die, which takes a while if it has much memory.
      const isEnding =
        (Number(flags) & PF_EXITING) !== 0 ||
        (Number.parseInt(pending.slice(-4), 16) & PENDING_KILL) !== 0
      const state = isEnding ? 'ending' : (STATES[letter] ?? 'awake')
      return { pid: Number(pid), program, startTicks, state }
    })
    .toSorted((a, b) => Number(a.startTicks) - Number(b.startTicks) || a.pid - b.pid)
}

/** Those of the present processes that are in an earlier list too, and are not about to end. */
export function survivorsOf(
  earlier: readonly ListedProcess[],
  now: readonly ListedProcess[],
): ListedProcess[] {
  return now.filter(
    ({ pid, startTicks, state }) =>
      state !== 'ending' && earlier.some((one) => one.pid === pid && one.startTicks === startTicks),
  )
}

/** `patroni, postgres` */
export function programsOf(processes: readonly ListedProcess[]): string {
  return [...new Set(processes.map(({ program }) => program))].join(', ')
}
