/**
 * The files of unit tests share a worker, so that it loads each package once. Each file still gets
 * new instances of our own modules, and leaves the environment, the timers and the exit code as it
 * found them.
 */
import { afterAll, vi } from 'vitest'

vi.resetModules()

const env = { ...process.env }
const cwd = process.cwd()

afterAll(() => {
  vi.useRealTimers()
  vi.restoreAllMocks()
  vi.unstubAllGlobals()
  vi.unstubAllEnvs()
  for (const name of Object.keys(process.env)) if (!(name in env)) delete process.env[name]
  Object.assign(process.env, env)
  process.chdir(cwd)
  process.exitCode = undefined
})
