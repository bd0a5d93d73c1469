import { Agent } from 'node:https'
import type { Client } from '@smithy/core/client'
import { PreflightError } from '../../base/model/errors.ts'
import type { AwsAccess } from '../../base/model/target.ts'
import { BUDGETS } from '../../base/std/budgets.ts'
import { USER_AGENT } from '../../base/std/user-agent.ts'
import { logCalls } from './call-log.ts'
import { MAX_ATTEMPTS, retryStrategy } from './retry-strategy.ts'

/** After a change of network, each idle connection costs a try its whole time limit. */
const POOL = { keepAlive: true, maxFreeSockets: 1 }

/**
 * The options of every client of the SDK: limits for each call, the endpoint, the region and the
 * credentials. Without keys in `access`, the SDK's usual chain finds credentials. Calls to AWS use
 * the proxy in HTTPS_PROXY, unless NO_PROXY excludes them.
 *
 * @throws PreflightError when only one of a pair of keys is given
 */
export function clientOptions(access: AwsAccess) {
  const { accessKeyId, secretAccessKey, endpoint, region, profile } = access
  if ((accessKeyId === undefined) !== (secretAccessKey === undefined)) {
    throw new PreflightError('AWS access needs both an access key id and a secret access key.')
  }
  return {
    region,
    maxAttempts: MAX_ATTEMPTS,
    retryStrategy: retryStrategy(endpoint),
    customUserAgent: USER_AGENT,
    requestHandler: {
      connectionTimeout: BUDGETS.apiReachable,
      requestTimeout: BUDGETS.apiCall,
      throwOnRequestTimeout: true,
      httpAgent: POOL,
      httpsAgent: new Agent({ ...POOL, proxyEnv: process.env }),
    },
    ...(profile === undefined ? {} : { profile }),
    ...(endpoint === undefined ? {} : { endpoint }),
    ...(accessKeyId === undefined || secretAccessKey === undefined
      ? {}
      : { credentials: { accessKeyId, secretAccessKey } }),
  }
}

/** Every client of the SDK goes through here, so that its calls are logged and its errors marked. */
export async function instrumented<
  Made,
  Input extends object,
  Output extends object & { $metadata: object },
>(client: Made & Pick<Client<unknown, Input, Output, never>, 'middlewareStack'>): Promise<Made> {
  const { markMomentary } = await import('./momentary.ts')
  markMomentary(client)
  logCalls(client)
  return client
}
