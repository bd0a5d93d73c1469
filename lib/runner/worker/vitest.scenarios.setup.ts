import { joinSecrets } from '../run/shared-secrets.ts'
import { dieWithSupervisor } from './die-with-supervisor.ts'
import { captureConsole } from './details/trace.ts'

// Runs in every worker before a scenario file is imported.
await dieWithSupervisor()
joinSecrets()
captureConsole()
