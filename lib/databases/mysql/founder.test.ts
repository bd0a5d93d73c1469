import { expect, test } from 'vitest'
import { manifest } from '../../discovery/survey/testing/manifests.ts'
import { assess } from '../../discovery/survey/testing/objects.ts'

const CLEAR = 'no-risk-found'
const UNKNOWN = 'cant-tell'
const STEPS: Record<string, string> = {
  FIRST: '[ "$HOSTNAME" = db-0 ]',
  FOUND: 'exec mariadbd --wsrep-new-cluster',
  JOIN: 'exec mariadbd $flags',
  MARK: "sed -i 's/safe_to_bootstrap: 0/safe_to_bootstrap: 1/' /var/lib/mysql/grastate.dat",
  PEER: 'nc -z db-1.db 3306',
}

test.for([
  ['if FIRST; then MARK; FOUND; fi', 'high'],
  ['PEER; if FIRST; then MARK; FOUND; fi', 'high'],
  ['if PEER; then echo up; fi; FIRST && FOUND', 'medium'],
  ['until getent hosts db; do sleep 1; done; FIRST && FOUND', 'medium'],
  ['check-config || exit 1; FIRST && FOUND', 'medium'],
  ['FIRST && chown -R mysql /var/lib/mysql && FOUND', 'medium'],
  ['if FIRST || ! PEER; then FOUND; fi', 'medium'],
  ['PEER && FOUND', 'medium'],
  ['mariadb-admin ping -h 127.0.0.1 || FOUND', 'medium'],
  ['[ -d /var/lib/mysql/mysql ] && FOUND', 'medium'],
  ['[ -f /tmp/started ] || FOUND', 'medium'],
  ['unused() { PEER || exit 0; }; FIRST && FOUND', 'medium'],
  ['FIRST && a=--wsrep-new-cluster; flags="-v $a"', 'medium'],
  ['FIRST && set -- --wsrep-new-cluster; exec mariadbd "$@"', 'medium'],
  ['serve() { exec mariadbd "$@"; }; FIRST && serve --wsrep-new-cluster', 'medium'],
  ['MARK; grep -q "safe_to_bootstrap: 1" /var/lib/mysql/grastate.dat && FOUND', 'high'],
  ["ip=$(\n# the pod's address\nhostname -i\n)\nFOUND", 'medium'],
  ['if FIRST && ! PEER; then MARK; FOUND; fi', CLEAR],
  ['PEER && JOIN; FOUND', CLEAR],
  ['PEER; if [ $? -ne 0 ]; then FOUND; fi', CLEAR],
  ['flags=--wsrep-new-cluster; PEER && flags=', CLEAR],
  ['peers=$(getent hosts db | cut -f1); [ -z "$peers" ] && FOUND', CLEAR],
  ['FIRST && [ -z "$(ls -A /var/lib/mysql)" ] && FOUND', CLEAR],
  ['[ -z "$(ls -A /var/lib/mysql)" ] && FOUND', UNKNOWN],
  [
    'up=no; for p in db-0 db-1; do [ $p = $HOSTNAME ] && continue; nc -z $p 1 && up=yes; done; [ $up = no ] && FOUND',
    CLEAR,
  ],
  [
    'up() { for p in $ALL; do bash -c ": </dev/tcp/$p/1" && return; done; false; }; up || FOUND',
    CLEAR,
  ],
  ['i=0; while [ $i -lt 5 ]; do PEER && JOIN; i=$((i+1)); done; FOUND', CLEAR],
  ['grep -q "safe_to_bootstrap: 1" /var/lib/mysql/grastate.dat && FOUND', CLEAR],
  ['if [ "$RECOVER" = yes ]\nthen\nMARK; FOUND; fi', CLEAR],
  ['case ${RECOVER:-no} in yes|true) FOUND ;; esac', CLEAR],
  ['echo "To recover, use --wsrep-new-cluster"', CLEAR],
  ['[ $(dig +short db | wc -l) -lt 1 ] && FOUND', UNKNOWN],
  ['if true; then', UNKNOWN],
  ['if should-bootstrap; then FOUND; fi', UNKNOWN],
  ['[ -f /var/lib/mysql/recover ] && FOUND', UNKNOWN],
])('%j gives %s', ([short = '', expected]) => {
  const script = `${short}\nJOIN`.replaceAll(/[A-Z]+/g, (word) => STEPS[word] ?? word)
  const container = {
    command: ['bash', '-c', script],
    volumeMounts: [{ name: 'data', mountPath: '/var/lib/mysql' }],
  }
  const { risks, result } = assess(
    manifest('db', 'mariadb-galera', 3, { container, env: { RECOVER: 'no' } }),
  )[0]!
  const risk = risks.find(({ id }) => id === 'founds-second-cluster')
  expect(result === 'at-risk' ? risk?.severity : result).toBe(expected)
})
