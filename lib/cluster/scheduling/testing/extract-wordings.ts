import { join } from 'node:path'
import { z } from 'zod'
import { $ } from 'zx/core'
import { goEnvironment, runGo } from './run-go.ts'
import type { Wording } from './wordings.ts'

const downloaded = z.object({ Dir: z.string() })
const wordings = z.array(z.object({ text: z.string(), file: z.string(), point: z.string() }))

/**
 * Reads the scheduler's texts from the source of a Kubernetes version. The source is downloaded if
 * Go's module cache doesn't have it.
 *
 * @param version such as `v1.36.3`
 */
export async function extractWordings(version: string): Promise<Wording[]> {
  const { stdout } = await $({
    env: goEnvironment(),
    quiet: true,
  })`go mod download -json k8s.io/kubernetes@${version}`
  const { Dir: folder } = downloaded.parse(JSON.parse(stdout))
  const printed = await runGo('scheduler-wordings.go', { args: [join(folder, 'pkg/scheduler')] })
  return wordings.parse(JSON.parse(printed))
}
