/** `zonefall/driver`: what a driver may import. It is bundled into the clients' pods. */
export { tlsOptions } from './login/login.ts'
export type * from '../model/driver.ts'
export type { OperationAnswer, PlannedOperation } from '../model/operation.ts'
export { UnsupportedError } from '../model/driver.ts'
