import { hash } from 'node:crypto'
import { access, constants, mkdir, readFile } from 'node:fs/promises'
import { registerHooks } from 'node:module'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { writeFileAtomic } from '../../../base/std/atomic-file.ts'
import { compileCacheFolder } from '../../../base/std/installation.ts'

// Importing this file loads client-node from a cached bundle, because Node is slow to find and link
// its 870 modules. It must come before any other import of client-node.

const entry = import.meta.resolve('@kubernetes/client-node')
// Without a cache that can be written, the package loads as usual.
const source = await cachedBundle().catch(() => undefined)
if (source !== undefined) {
  const hooks = registerHooks({
    load: (url, context, next) => {
      if (url !== entry) return next(url, context)
      hooks.deregister()
      return { format: 'module', source, shortCircuit: true }
    },
  })
  await import('@kubernetes/client-node')
  hooks.deregister()
}

async function cachedBundle(): Promise<string> {
  const version = hash('sha256', await readFile(new URL('../package.json', entry))).slice(0, 16)
  const path = join(compileCacheFolder(), `client-node-${version}.js`)
  const cached = await readFile(path, 'utf8').catch(() => undefined)
  if (cached !== undefined) return cached
  await mkdir(dirname(path), { recursive: true })
  await access(dirname(path), constants.W_OK)
  const { build } = await import('rolldown')
  const { output } = await build({
    input: fileURLToPath(entry),
    external: /^[^./]/,
    platform: 'node',
    logLevel: 'silent',
    write: false,
    output: { codeSplitting: false, comments: false, keepNames: true },
  })
  await writeFileAtomic(path, output[0].code)
  return output[0].code
}
