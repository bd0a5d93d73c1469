import { globSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { $ } from 'zx/core'

const LAB_MODULE = fileURLToPath(new URL('../../../../lab/artifacts/go/', import.meta.url))

/** The Go, the caches and the settings of the lab's build, so that nothing is compiled twice. */
export function goEnvironment(): NodeJS.ProcessEnv {
  const cache = join(process.env['XDG_CACHE_HOME'] || join(homedir(), '.cache'), 'zonefall')
  return {
    ...process.env,
    PATH: [...globSync(join(cache, 'go-*/bin')), process.env['PATH']].join(':'),
    GOROOT: '',
    GOPATH: join(cache, 'gopath'),
    GOCACHE: process.env['GOCACHE'] || join(cache, 'gopath/build'),
    CGO_ENABLED: '0',
    GOFLAGS: '-mod=readonly',
    GOWORK: 'off',
  }
}

/**
 * Runs a Go program of this folder with the Kubernetes release that the lab uses.
 *
 * @param input the program's standard input
 * @returns its output
 * @throws Error with its message when it fails
 */
export async function runGo(
  file: string,
  { args = [], input = '' }: { readonly args?: readonly string[]; readonly input?: string } = {},
): Promise<string> {
  const path = fileURLToPath(new URL(file, import.meta.url))
  const { stdout } = await $({
    cwd: LAB_MODULE,
    env: goEnvironment(),
    input,
    quiet: true,
  })`go run -trimpath -buildvcs=false ${path} ${args}`
  return stdout
}
