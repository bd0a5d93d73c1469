import { dieWithSupervisor } from './die-with-supervisor.ts'
import { captureConsole } from './details/trace.ts'

// Runs in every worker before a scenario file is imported.
await dieWithSupervisor()
captureConsole()
