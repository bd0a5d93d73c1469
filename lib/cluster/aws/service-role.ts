import type { EvaluationResult, SimulatePrincipalPolicyRequest } from '@aws-sdk/client-iam'
import { z } from 'zod'
import { FIS_ROLE_NAME, HEAL_ROLE_NAME } from '../../base/model/choices.ts'
import type { AwsAccess } from '../../base/model/target.ts'
import { isMomentary } from '../../base/std/poll.ts'
import { clientOptions, instrumented } from './client-options.ts'
import { isAwsError } from './ec2.ts'

/** A role that an AWS service uses for zonefall. docs/start/eks.md says how to create it. */
export interface ServiceRole {
  readonly name: string
  /** The service that its trust policy must name. */
  readonly principal: string
}

/** A call that AWS makes as such a role. */
export interface RoleCall {
  /** As in IAM: `ec2:StartInstances`. */
  readonly action: string
  /** ARNs of objects that have the same tags. */
  readonly on: readonly string[]
  readonly tags: Readonly<Record<string, string>>
}

/** The role that AWS uses to end a fault. */
export const HEAL_ROLE: ServiceRole = {
  name: HEAL_ROLE_NAME,
  principal: 'scheduler.amazonaws.com',
}

/** The role that AWS FIS uses to break volumes. */
export const FIS_ROLE: ServiceRole = { name: FIS_ROLE_NAME, principal: 'fis.amazonaws.com' }

/** In IAM policies, a list with one item can be written as the item alone. */
const listOf = <T extends z.ZodType>(item: T) =>
  z.preprocess((value) => [value].flat(), z.array(item))
const trustSchema = z.object({
  Statement: listOf(
    z.object({
      Effect: z.string(),
      Principal: z
        .looseObject({ Service: listOf(z.string()).optional() })
        .or(z.string())
        .optional(),
    }),
  ),
})

/**
 * Checks in IAM that a role trusts its service, and that its policies allow these calls.
 *
 * @param onUnchecked gets a sentence about each thing that IAM could not confirm
 * @returns the problem, as the end of a sentence; undefined if none was found
 * @throws the SDK's error: AccessDenied without iam:GetRole or iam:SimulatePrincipalPolicy
 */
export async function roleFault(
  access: AwsAccess,
  { name, principal }: ServiceRole,
  calls: readonly RoleCall[] = [],
  onUnchecked: (text: string) => void = () => undefined,
): Promise<string | undefined> {
  const sdk = await import('@aws-sdk/client-iam')
  const client = await instrumented(new sdk.IAMClient(clientOptions(access)))
  const findDenial = async (
    query: SimulatePrincipalPolicyRequest,
  ): Promise<EvaluationResult | undefined> => {
    // The paginator writes its marker into the query.
    for await (const page of sdk.paginateSimulatePrincipalPolicy({ client }, { ...query })) {
      const denied = page.EvaluationResults?.find(({ EvalDecision }) => EvalDecision !== 'allowed')
      if (denied) return denied
    }
    return undefined
  }
  try {
    const { Role } = await client.send(new sdk.GetRoleCommand({ RoleName: name }))
    const text = decodeURIComponent(Role?.AssumeRolePolicyDocument ?? '')
    const { Statement } = trustSchema.parse(JSON.parse(text))
    const isTrusting = Statement.some(
      ({ Effect, Principal }) =>
        Effect === 'Allow' &&
        typeof Principal === 'object' &&
        Principal.Service?.includes(principal),
    )
    if (!isTrusting) return `does not trust ${principal}`
    for (const { action, on, tags } of calls) {
      // The simulator knows neither the objects' tags nor the region, unless it is told.
      const context: (readonly [string, string])[] = [
        ['aws:RequestedRegion', access.region],
        ...Object.entries(tags).map(([key, value]) => [`aws:ResourceTag/${key}`, value] as const),
      ]
      const query: SimulatePrincipalPolicyRequest = {
        PolicySourceArn: Role?.Arn,
        ActionNames: [action],
        ResourceArns: [...on],
        ContextEntries: context.map(([key, value]) => ({
          ContextKeyName: key,
          ContextKeyValues: [value],
          ContextKeyType: 'string',
        })),
      }
      let denied = await findDenial(query)
      // Service control policies may test keys that only a real call has (aws/aws-sdk#102).
      if (denied?.OrganizationsDecisionDetail?.AllowedByOrganizations === false) {
        onUnchecked(
          `Not checked: whether your organization's service control policies let the role ${name} call ${action}. IAM's simulator says no, but it can't evaluate all their conditions.`,
        )
        denied = await findDenial({ ...query, PolicyExclusionList: [{ PolicyType: 'scp' }] })
      }
      if (!denied) continue
      const object = denied.ResourceSpecificResults?.find(
        ({ EvalResourceDecision }) => EvalResourceDecision !== 'allowed',
      )
      return `may not call ${action} on ${object?.EvalResourceName ?? on.join(', ')}`
    }
    return undefined
  } catch (error) {
    if (isAwsError(error, 'NoSuchEntityException')) return 'does not exist'
    // Private networks often have no route to IAM. Without the role, AWS refuses the schedule or experiment anyway.
    if (!isMomentary(error)) throw error
    onUnchecked(`Not checked: the IAM role ${name}, because IAM does not answer.`)
    return undefined
  } finally {
    client.destroy()
  }
}
