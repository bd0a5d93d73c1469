/** `zonefall/driver`: what a driver may import. It is bundled into the clients' pods. */
export { tlsOptions } from './login/login.ts'
export type * from '../../base/model/driver.ts'
export type { OperationAnswer, PlannedOperation } from '../../base/model/operation.ts'
export { UnsupportedError } from '../../base/model/driver.ts'
