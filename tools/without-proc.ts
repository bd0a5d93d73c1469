import { execFile } from 'node:child_process'
import { mkdir, writeFile } from 'node:fs/promises'
import { createServer } from 'node:net'
import { once } from 'node:events'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { z } from 'zod'

export const NOBODY = 65_534

/** What a Mac is to zonefall: a normal user, no /proc, and of all programs only `node` and `ps`. */
export interface WithoutProc extends AsyncDisposable {
  /** The command that starts Node there. */
  readonly node: readonly string[]
}

/** @param home a folder that the user may write to */
export async function withoutProc(home: string): Promise<WithoutProc> {
  // Linux's own ps needs /proc, so it runs outside, as the same user.
  const server = createServer((socket) => {
    socket.on('error', () => undefined)
    createInterface({ input: socket }).once('line', (line) => {
      const options = { uid: NOBODY, gid: NOBODY, maxBuffer: 2 ** 28 }
      execFile('ps', line.split(' '), options, (_error, stdout) => socket.end(stdout))
    })
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  const { port } = z.object({ port: z.int() }).parse(server.address())
  const bin = join(home, 'bin')
  await mkdir(bin)
  const ps = `#!/bin/bash\nexec 3<> /dev/tcp/127.0.0.1/${port}; echo "$*" >&3; exec /bin/cat <&3\n`
  await writeFile(join(bin, 'ps'), ps, { mode: 0o755 })
  await writeFile(join(bin, 'node'), '')
  const enter = `mount --bind "$1" "$0/bin/node"; mount -t tmpfs none /proc; shift
    exec setpriv --reuid ${NOBODY} --regid ${NOBODY} --clear-groups env -i HOME="$0" PATH="$0/bin" "$0/bin/node" "$@"`
  return {
    node: ['unshare', '--mount', 'sh', '-ec', enter, home, process.execPath],
    [Symbol.asyncDispose]: () => server[Symbol.asyncDispose](),
  }
}
