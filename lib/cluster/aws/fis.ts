import type { ExperimentState, FisClient } from '@aws-sdk/client-fis'
import type { AwsAccess } from '../../base/model/target.ts'
import { BUDGETS } from '../../base/std/budgets.ts'
import { firstFew } from '../../base/std/list-of.ts'
import { until } from '../../base/std/poll.ts'
import { partitionOf } from './access-policy.ts'
import { clientOptions, instrumented } from './client-options.ts'
import { isAwsError } from './ec2.ts'
import { whoAmI } from './identity.ts'
import { inPortions } from './portions.ts'
import { FIS_ROLE } from './service-role.ts'
import { untilSettled } from './settled.ts'
import { TOKEN_TAG } from './tags.ts'

/** One target of an experiment names at most this many resources. */
const MOST_TARGET_ARNS = 5

/** An action of AWS FIS on a volume. */
export interface VolumeAction {
  /** `aws:ebs:pause-volume-io` */
  readonly actionId: string
  /** Its parameters without the duration, with the names from the API. */
  readonly parameters: Readonly<Record<string, string>>
  /** AWS ends the action after this time, even if zonefall is dead. */
  readonly minutes: number
}

/** AWS Fault Injection Service: experiments with volumes of one zone. */
export interface Fis {
  readonly client: FisClient
  /** Starts an experiment and tags it with the token. Returns before the volumes are affected. */
  breakVolumes(
    volumeIds: readonly string[],
    action: VolumeAction,
    token: string,
    tags: Readonly<Record<string, string>>,
  ): Promise<void>
  /** The state of the experiment with this token; undefined if AWS doesn't list one (yet). */
  stateOf(token: string): Promise<ExperimentState | undefined>
  /** Stops the experiment with this token, if there is one, and waits until it has ended. */
  stop(token: string, signal: AbortSignal): Promise<void>
  close(): void
}

/** Connects to FIS. Loads the SDK only now. */
export async function connectFis(access: AwsAccess): Promise<Fis> {
  const sdk = await import('@aws-sdk/client-fis')
  const client = await instrumented(new sdk.FisClient(clientOptions(access)))

  const find = async (token: string) => {
    for await (const page of sdk.paginateListExperiments({ client, pageSize: 100 }, {})) {
      const found = page.experiments?.find(({ tags }) => tags?.[TOKEN_TAG] === token)
      if (found) return found
    }
    return undefined
  }
  const deleteTemplate = async (id: string | undefined): Promise<void> => {
    try {
      await client.send(new sdk.DeleteExperimentTemplateCommand({ id }))
    } catch (error) {
      if (!isAwsError(error, 'ResourceNotFoundException')) throw error
    }
  }

  return {
    client,
    async breakVolumes(volumeIds, { actionId, parameters, minutes }, token, labels) {
      const { account, arn } = await whoAmI(access)
      const partition = partitionOf(arn)
      const tags = { ...labels, [TOKEN_TAG]: token }
      const portions = inPortions(
        volumeIds.map((id) => `arn:${partition}:ec2:${access.region}:${account}:volume/${id}`),
        MOST_TARGET_ARNS,
      ).map((arns, index) => ({ arns, name: `volumes${index + 1}` }))
      const { experimentTemplate: template } = await client.send(
        new sdk.CreateExperimentTemplateCommand({
          clientToken: token,
          description: `zonefall: ${actionId} on ${firstFew(volumeIds, 3)}`,
          roleArn: `arn:${partition}:iam::${account}:role/${FIS_ROLE.name}`,
          stopConditions: [{ source: 'none' }],
          targets: Object.fromEntries(
            portions.map(({ name, arns }) => [
              name,
              { resourceType: 'aws:ec2:ebs-volume', resourceArns: arns, selectionMode: 'ALL' },
            ]),
          ),
          // Actions without `startAfter` begin together.
          actions: Object.fromEntries(
            portions.map(({ name }) => [
              `break-${name}`,
              {
                actionId,
                parameters: { ...parameters, duration: `PT${minutes}M` },
                targets: { Volumes: name },
              },
            ]),
          ),
          tags,
        }),
      )
      try {
        await client.send(
          new sdk.StartExperimentCommand({
            clientToken: token,
            experimentTemplateId: template?.id,
            tags,
          }),
        )
      } finally {
        // A running experiment doesn't need its template.
        await deleteTemplate(template?.id)
      }
    },
    stateOf: async (token) => (await find(token))?.state,
    async stop(token, signal) {
      for await (const page of sdk.paginateListExperimentTemplates({ client, pageSize: 100 }, {})) {
        for (const { id, tags } of page.experimentTemplates ?? []) {
          if (tags?.[TOKEN_TAG] === token) await deleteTemplate(id)
        }
      }
      const behindMs = access.answersBehindMs ?? BUDGETS.ec2Behind
      const what = `an experiment of token ${token} to show`
      const found = await untilSettled({ behindMs }, what, () => find(token), signal)
      if (!found) return
      try {
        if (!hasEnded(found.state)) {
          await client.send(new sdk.StopExperimentCommand({ id: found.id }))
        }
      } catch (error) {
        // It may have ended by itself a moment ago.
        if (!hasEnded((await find(token))?.state)) throw error
      }
      await until(
        { what: `experiment ${found.id} to end`, budget: 'experimentEnded', signal },
        async () => {
          const state = (await find(token))?.state
          return hasEnded(state) || (state?.status ?? 'not listed')
        },
      )
    },
    close: () => client.destroy(),
  }
}

/** Whether an experiment has no effect anymore. */
export const hasEnded = (state: ExperimentState | undefined): boolean =>
  ['completed', 'stopped', 'failed', 'cancelled'].includes(state?.status ?? '')
