import { isAwsError } from './ec2.ts'

const REFUSALS = ['AccessDeniedException', 'ServiceQuotaExceededException', 'ValidationException']

/** Whether EventBridge Scheduler, FIS or ARC has refused to create something, so that there is nothing to undo. */
export function isRefused(error: unknown): boolean {
  return REFUSALS.some((code) => isAwsError(error, code))
}
