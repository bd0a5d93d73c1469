import { spawn } from 'node:child_process'
import { createServer } from 'node:net'
import type { LocalForward } from '../driver/pod-session.ts'
import { type InstanceShell, type ShellHost, shellWords } from '../../../migrate/instance-shell.ts'
import { TcpListener } from '../../../base/std/tcp-listener.ts'

/**
 * Forwards a port of this machine to a port of a machine that can only be reached by a shell. For
 * each connection, a command there carries the data over its standard input and output.
 */
export async function openTunnel(
  shell: InstanceShell,
  host: ShellHost,
  port: number,
): Promise<LocalForward> {
  const [program, ...args] = shellWords(shell, host)
  // The script goes through standard input, as in `runOn`, because ssh gives its words to a remote
  // shell that interprets quotes. bash reads a script from a pipe byte by byte. The data after the
  // script's line is therefore left for cat.
  const script = `exec 3<> /dev/tcp/${host.address}/${port} || exit; cat <&3 & exec cat >&3\n`
  const children = new Set<ReturnType<typeof spawn>>()
  const server = createServer({ noDelay: true }, (socket) => {
    const child = spawn(program, [...args, 'bash', '-s'], {
      stdio: ['pipe', 'pipe', 'ignore'],
      // A process group of its own, because its end must also end its child processes.
      detached: true,
    })
    children.add(child)
    const end = (): void => {
      socket.destroy()
      if (children.delete(child) && child.pid !== undefined) killGroup(child.pid)
    }
    child.once('close', end)
    child.stdin.on('error', end)
    socket.once('close', end)
    socket.on('error', end)
    child.stdin.write(script)
    socket.pipe(child.stdin)
    child.stdout.pipe(socket)
  })
  const listener = await TcpListener.open(server)
  return {
    localPort: listener.port,
    async [Symbol.asyncDispose]() {
      for (const child of children) if (child.pid !== undefined) killGroup(child.pid)
      children.clear()
      await listener[Symbol.asyncDispose]()
    },
  }
}

function killGroup(pid: number): void {
  try {
    process.kill(-pid, 'SIGTERM')
  } catch {
    // The process has already ended.
  }
}
