import { CrashHook } from './crash-hook.ts'

// For `node --import`: prepares a process that cleans up to be killed during that.
new CrashHook(process.pid).install()
