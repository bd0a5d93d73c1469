import { isCertain } from '../../base/model/fact.ts'
import type { Configuration } from '../../discovery/server-config/configuration.ts'
import { writtenBy } from '../../discovery/server-config/in-text.ts'
import { SETUP_ROLES } from '../../discovery/server-config/pod-config.ts'
import {
  canHold,
  likeliest,
  type Outcome,
  type Possibility,
} from '../../discovery/server-config/shell/conditions.ts'
import { lineOf, type ShellCommand } from '../../discovery/server-config/shell/script.ts'
import type { Founder } from '../../discovery/topology/pitfalls.ts'
import { requestsOf } from '../../discovery/server-config/requests.ts'
import { ownFile } from '../../base/std/installation.ts'
import { MYSQL_CLIENTS, settingsIn } from './clients.ts'
import { ofOrdinal, onEmptyDisk, outcomesOnReturn } from './start-guards.ts'
import { MYSQLD } from './settings.ts'

const YES = /^(yes|true|1)$/i
const NEW_CLUSTER = /--wsrep[-_]new[-_]cluster|\bgalera_new_cluster/
const EMPTY_ADDRESS = /gcomm:\/\/\\?["']*(\s|$)/
const MARKS_SAFE = /safe_to_bootstrap: *1/
const BOOTSTRAP = 'group_replication_bootstrap_group'
const FOUND_ONCE_FIX = `Send that statement only at the first start of the first pod. Put it inside this check, which keeps a mark on the volume:
if [ ! -e /var/lib/mysql/founded ]; then
  mysql -h 127.0.0.1 -e 'SET GLOBAL ${BOOTSTRAP} = ON'
  touch /var/lib/mysql/founded; sync
fi
A member that restarts must also refuse writes until it has joined, or it loses them. Before that check, send this on each member:
mysql -h 127.0.0.1 -e 'SET PERSIST super_read_only = ON'
After all members were down, somebody must then start the group. ${ownFile('manifests/mysql-group')} has a script for that.`

/** A script that first looks for other servers, or for data, founds a cluster only once. */
export function founderOf(workload: Configuration): Founder | undefined {
  const settings = workload.settings(MYSQLD)
  const isOn = (name: string): boolean =>
    settings.booleans(name).some((fact) => fact.value && isCertain(fact))
  const startsByHand = settings
    .only('group_replication_start_on_boot')
    ?.value.match(/^(off|0|false)$/i)
  const bySql = sendsOnReturn(workload, foundsGroup)
  if (bySql === 'yes')
    return { setting: `SET GLOBAL ${BOOTSTRAP} = ON`, isForced: true, fix: FOUND_ONCE_FIX }
  // START GROUP_REPLICATION uses the setting too.
  const starts = startsByHand
    ? sendsOnReturn(workload, (text) => /^START GROUP_REPL/i.test(text))
    : 'yes'
  if (isOn(BOOTSTRAP) && starts === 'yes') return { setting: BOOTSTRAP, isForced: true }
  const commands = workload.shellCommands(...SETUP_ROLES)
  const mounts = workload.pods.flatMap(({ mountPaths }) => mountPaths)
  const isForced = canUse(MARKS_SAFE, commands, outcomesOnReturn(commands, mounts, false)) !== 'no'
  const outcomeOf = outcomesOnReturn(commands, mounts, isForced)
  const byVariable = (name: RegExp, forces: boolean): Founder[] =>
    workload.pods
      .flatMap(({ variables }) => variables)
      .filter((one) => name.test(one.name) && YES.test(one.value))
      .flatMap((one) => {
        const setters = commands.filter(({ assignments }) =>
          assignments.some((set) => set.name === one.name && set.written === one.value),
        )
        const isSet = isCertain(one)
          ? 'yes'
          : likeliest(setters.map(({ when }) => canHold(when, outcomeOf)))
        return founders(`${one.name}=yes`, forces, isSet)
      })
  const all = [
    ...founders(BOOTSTRAP, true, isOn(BOOTSTRAP) && bySql === 'no' ? starts : bySql),
    ...founders(
      'pc.bootstrap',
      true,
      sendsOnReturn(workload, (text) => /^SET .*pc\.bootstrap/i.test(text)),
    ),
    // Bitnami's image founds a cluster at each start with the first of these variables.
    ...byVariable(/_GALERA_FORCE_SAFETOBOOTSTRAP$/, true),
    ...byVariable(/_GALERA_CLUSTER_BOOTSTRAP$/, isForced),
    ...founders(
      '--wsrep-new-cluster',
      isForced,
      isOn('wsrep_new_cluster') ? 'yes' : canUse(NEW_CLUSTER, commands, outcomeOf),
    ),
    // A script that always writes the empty address fills it in later.
    ...founders(
      'the empty address gcomm://',
      isForced,
      canUse(EMPTY_ADDRESS, commands, outcomeOf, ({ when }) => when !== true),
    ),
  ]
  return all.find(({ isUnclear }) => !isUnclear) ?? all[0]
}

/** Whether this pod is sure to found a Galera cluster if its disk is empty. */
export function foundsAtFirst(pod: string, workload: Configuration): boolean {
  const outcomeOf = (guard: ShellCommand): Outcome =>
    onEmptyDisk(guard) ?? ofOrdinal(guard, pod) ?? 'unclear'
  return canUse(NEW_CLUSTER, workload.shellCommands('start'), outcomeOf) === 'yes'
}

function foundsGroup(statement: string): Possibility {
  const values = settingsIn(statement).flatMap(([name, value]) => (name === BOOTSTRAP ? value : []))
  if (values.some((value) => /^(on|true|1)$/i.test(value))) return 'yes'
  return values.every((value) => /^(off|false|0|default)$/i.test(value)) ? 'no' : 'unclear'
}

/** Whether a server that returns with its data, while the others run, can get such a statement from its pod. */
export function sendsOnReturn(
  workload: Configuration,
  isWanted: (statement: string) => Possibility | boolean,
): Possibility {
  const commands = workload.shellCommands(...SETUP_ROLES)
  const mounts = workload.pods.flatMap(({ mountPaths }) => mountPaths)
  const outcomeOf = outcomesOnReturn(commands, mounts, false)
  const requests = workload.pods.flatMap((pod) => requestsOf(pod, MYSQL_CLIENTS))
  return likeliest(
    requests.map(({ text = '', role, when, isReached }): Possibility => {
      const wanted = isWanted(text)
      if (wanted === false || wanted === 'no' || role === 'preStop') return 'no'
      const all = [wanted, ...when.map((one) => canHold(one, outcomeOf))]
      if (all.includes('no')) return 'no'
      // The image runs some mounted files only at the first start.
      return all.includes('unclear') || role === 'mounted' || !isReached ? 'unclear' : 'yes'
    }),
  )
}

function founders(setting: string, isForced: boolean, isUsed: Possibility): Founder[] {
  return isUsed === 'no' ? [] : [{ setting, isForced, isUnclear: isUsed === 'unclear' }]
}

/** Whether a command can get such a text, in its own words or through variables. */
function canUse(
  text: RegExp,
  commands: readonly ShellCommand[],
  outcomeOf: (guard: ShellCommand) => Outcome,
  counts: (origin: ShellCommand) => boolean = () => true,
): Possibility {
  const both = (a: Possibility, when: ShellCommand['when']): Possibility => {
    const b = a === 'no' ? a : canHold(when, outcomeOf)
    return b === 'yes' ? a : b
  }
  const gets = new Map<ShellCommand, Possibility>()
  for (const command of commands) {
    const isOwn = counts(command) && text.test(writtenBy(command.text))
    const passed = command.variables.map(({ setBy, value, when }) =>
      both(setBy ? (gets.get(setBy) ?? 'no') : text.test(value) ? 'yes' : 'no', when),
    )
    const ofCall =
      command.call && (text.test(lineOf(command)) || lineOf(command).includes('$'))
        ? gets.get(command.call)
        : undefined
    gets.set(command, both(isOwn ? 'yes' : likeliest([...passed, ofCall ?? 'no']), command.when))
  }
  const read = new Set(commands.flatMap(({ variables }) => variables.map(({ name }) => name)))
  const passesOn = ({ program, assignments, isCall }: ShellCommand): boolean =>
    isCall ||
    (/^(|local|readonly|declare)$/.test(program) &&
      assignments.every(({ name }) => read.has(name) && !MYSQLD.flagVariables?.test(name)))
  // A variable that no command reads may still be for the image's entry point.
  const users = commands.filter((one) => !passesOn(one) && !/^(test|grep)$/.test(one.program))
  return likeliest(users.map((one) => gets.get(one) ?? 'no'))
}
