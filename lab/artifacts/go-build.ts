import { cp, readFile } from 'node:fs/promises'
import { basename, join } from 'node:path'

import { REPOSITORY } from './cache-key.ts'
import type { BuildContext } from './recipe.ts'
import { TARGET } from './target.ts'

/** Belongs to the `sources` of each recipe that compiles Go. */
export const GO_BUILD_SOURCE = 'lab/artifacts/go-build.ts'

const ENV = { CGO_ENABLED: '0', GOFLAGS: '-mod=readonly', GOWORK: 'off', GOARCH: TARGET.name }
const COUNT_EVERY_MS = 5_000

/** The compiler writes no data for debuggers, and collects no garbage below a heap of 400 MiB. */
const COMPILER_FLAGS = '-dwarf=false -d=gcstart=400'

/**
 * Packages in which a lab spends little time. Without inlining they compile a quarter faster. The
 * API server's handlers and storage, the codecs, the network and the kubelet don't belong here.
 */
const NOT_INLINED = [
  'k8s.io/api/...alpha...',
  'k8s.io/api/...beta...',
  ...['applyconfigurations', 'informers', 'kubernetes', 'listers'].map(
    (name) => `k8s.io/client-go/${name}/...`,
  ),
  'k8s.io/kubernetes/...',
  'k8s.io/apiserver/pkg/admission/plugin/...',
  'k8s.io/apiextensions-apiserver/pkg/client/...',
  'k8s.io/apiextensions-apiserver/pkg/controller/...',
  ...['cli-runtime', 'cloud-provider', 'cloud-provider-aws', 'controller-manager'].map(
    (name) => `k8s.io/${name}/...`,
  ),
  ...['dynamic-resource-allocation', 'endpointslice', 'kube-aggregator', 'kubectl', 'metrics'].map(
    (name) => `k8s.io/${name}/...`,
  ),
  ...['controller-runtime', 'gateway-api', 'kustomize', 'mcs-api'].map(
    (name) => `sigs.k8s.io/${name}/...`,
  ),
  ...[
    'aws',
    'cloudnative-pg',
    'kubernetes-csi',
    'kubernetes-sigs',
    'prometheus-operator',
    'quic-go',
  ].map((name) => `github.com/${name}/...`),
  'go.opentelemetry.io/...',
]
/** The busy packages among those above. */
const INLINED = ['kubelet', 'apis/core', 'api'].map((name) => `k8s.io/kubernetes/pkg/${name}/...`)

/**
 * All recipes use the same flags, because Go reuses a compiled package only then. Of the patterns
 * that match a package, the last one counts.
 */
const FLAGS = [
  '-trimpath',
  '-buildvcs=false',
  `-gcflags=all=${COMPILER_FLAGS}`,
  ...NOT_INLINED.map((pattern) => `-gcflags=${pattern}=${COMPILER_FLAGS} -l`),
  ...INLINED.map((pattern) => `-gcflags=${pattern}=${COMPILER_FLAGS}`),
]

/** A recipe's own copy of a Go module, which it may change. */
export class GoModule {
  readonly dir: string
  readonly #context: BuildContext

  private constructor(context: BuildContext) {
    this.#context = context
    this.dir = join(context.scratchDir, 'go')
  }

  /** @param source the module's folder, relative to the repository */
  static async copyOf(context: BuildContext, source: string): Promise<GoModule> {
    const module = new GoModule(context)
    await cp(join(REPOSITORY, source), module.dir, { recursive: true })
    return module
  }

  /** Runs `go` in the module, and returns the lines that it prints. */
  async go(...args: readonly string[]): Promise<string[]> {
    const output = join(this.#context.scratchDir, 'go-output')
    const command = ['sh', '-c', 'exec go "$@" > "$0"', output, ...args]
    await this.#context.run(command, { cwd: this.dir, env: ENV })
    return (await readFile(output, 'utf8')).split('\n').filter(Boolean)
  }

  /** Downloads a module that this one requires, and returns its folder. */
  async folderOf(path: string): Promise<string> {
    await this.go('mod', 'download', path)
    return (await this.go('list', '-m', '-f', '{{.Dir}}', path)).join('')
  }

  /** Replaces a module that this one requires with a copy that may be changed, and returns its folder. */
  async ownCopyOf(path: string): Promise<string> {
    const name = basename(path)
    const copy = join(this.dir, name)
    // Go's own copy is read-only.
    await this.#context.run(['cp', '-R', '--no-preserve=mode', await this.folderOf(path), copy])
    await this.go('mod', 'edit', `-replace=${path}=./${name}`)
    return copy
  }

  /**
   * Builds static executables, and reports how many packages are compiled.
   * @param step the text for the screen
   * @param options more options of `go build`, such as `-o`
   */
  async build(
    step: string,
    packages: readonly string[],
    options: readonly string[],
  ): Promise<void> {
    const context = this.#context
    context.step('fetching Go modules')
    const format = '{{if .Stale}}{{.ImportPath}}{{end}}'
    const stale = await this.go('list', ...FLAGS, '-deps', '-f', format, ...packages)
    context.step(step)
    let isRunning = true
    // With -v, Go logs the name of each package that it compiles.
    const count = async (): Promise<void> => {
      const log = await readFile(context.logPath, 'utf8').catch(() => '')
      const lines = new Set(log.split('\n'))
      const done = stale.filter((name) => lines.has(name)).length
      if (isRunning && done > 0) context.step(step, { done, total: stale.length })
    }
    const timer = setInterval(() => void count(), COUNT_EVERY_MS)
    try {
      const command = ['go', 'build', '-v', ...FLAGS, ...options, ...packages]
      await context.run(command, { cwd: this.dir, env: ENV })
    } finally {
      isRunning = false
      clearInterval(timer)
    }
  }
}
