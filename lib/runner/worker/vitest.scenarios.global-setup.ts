import { dieWithSupervisor } from './die-with-supervisor.ts'

/** Runs in vitest's main process. The workers have their own setup file. */
export async function setup(): Promise<void> {
  await dieWithSupervisor()
}
