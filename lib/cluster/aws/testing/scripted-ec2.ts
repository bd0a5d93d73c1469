import { createServer } from 'node:http'
import { closeServer, listenOnLoopback } from '../../../base/std/testing/listen.ts'
import { connectEc2, type Ec2 } from '../ec2.ts'

/** An answer of EC2: the content of its XML, or the code of an error. */
export type Answer =
  | { readonly xml: string }
  | { readonly error: string; readonly message?: string; readonly status?: number }

/** EC2's own limit for one call. */
const MOST_FILTER_VALUES = 200

/** The answers to each action, one after the other; the last one is repeated. */
export type Script = Readonly<Record<string, readonly Answer[]>>

export interface ScriptedEc2 extends AsyncDisposable {
  readonly ec2: Ec2
  readonly url: string
  /** Every call in order, with the action and its object: `StartInstances i-1`. */
  readonly calls: readonly string[]
  /** Their parameters. */
  readonly requests: readonly URLSearchParams[]
}

/**
 * An EC2 on its own port that gives the answers of a test to the real SDK. The lab can't be used
 * for this: a test can't hit the moment at which its answers are behind.
 */
export async function scriptedEc2(script: Script, behindMs: number): Promise<ScriptedEc2> {
  const left = new Map(Object.entries(script).map(([action, answers]) => [action, [...answers]]))
  const calls: string[] = []
  const requests: URLSearchParams[] = []
  const server = createServer((request, response) => {
    const chunks: Buffer[] = []
    request.on('data', (chunk: Buffer) => chunks.push(chunk))
    request.on('end', () => {
      const form = new URLSearchParams(Buffer.concat(chunks).toString())
      requests.push(form)
      const action = form.get('Action') ?? ''
      const named = ['InstanceId.1', 'AssociationId', 'NetworkAclId', 'VolumeId']
      calls.push([action, ...named.flatMap((key) => form.get(key) ?? [])].join(' '))
      const answers = left.get(action) ?? []
      const values = [...form.keys()].filter((key) => /^Filter\.\d+\.Value\./.test(key))
      const scripted = answers.length > 1 ? answers.shift() : answers[0]
      const answer: Answer =
        values.length > MOST_FILTER_VALUES
          ? { error: 'FilterLimitExceeded' }
          : (scripted ?? { error: 'Unscripted' })
      response.writeHead('xml' in answer ? 200 : (answer.status ?? 400), {
        'content-type': 'text/xml',
        'x-amzn-requestid': `request-${calls.length}`,
      })
      response.end(
        'xml' in answer
          ? `<${action}Response><requestId>r</requestId>${answer.xml}</${action}Response>`
          : `<Response><Errors><Error><Code>${answer.error}</Code><Message>${answer.message ?? `${answer.error}.`}</Message></Error></Errors><RequestID>r</RequestID></Response>`,
      )
    })
  })
  const url = await listenOnLoopback(server)
  const ec2 = await connectEc2({
    region: 'us-east-1',
    endpoint: url,
    accessKeyId: 'a',
    secretAccessKey: 's',
    answersBehindMs: behindMs,
  })
  return {
    ec2,
    url,
    calls,
    requests,
    [Symbol.asyncDispose]: async () => {
      ec2.close()
      await closeServer(server)
    },
  }
}

/** DescribeInstances' answer: these instances in these states. */
export function instances(states: Readonly<Record<string, string>>): Answer {
  const items = Object.entries(states).map(
    ([id, state]) =>
      `<item><instanceId>${id}</instanceId><instanceState><name>${state}</name></instanceState></item>`,
  )
  const set = `<instancesSet>${items.join('')}</instancesSet>`
  return { xml: `<reservationSet><item>${set}</item></reservationSet>` }
}

/** DescribeNetworkAcls' answer: one ACL, perhaps with a token, and perhaps a subnet that has it. */
export function networkAcl(
  id: string,
  {
    token,
    subnet,
    association,
    isDefault = false,
  }: { token?: string; subnet?: string; association?: string; isDefault?: boolean },
): Answer {
  const tags =
    token === undefined
      ? ''
      : `<tagSet><item><key>zonefall.io/token</key><value>${token}</value></item></tagSet>`
  const associated =
    subnet === undefined
      ? ''
      : `<associationSet><item><networkAclAssociationId>${association}</networkAclAssociationId><networkAclId>${id}</networkAclId><subnetId>${subnet}</subnetId></item></associationSet>`
  return {
    xml: `<networkAclSet><item><networkAclId>${id}</networkAclId><vpcId>vpc-1</vpcId><default>${isDefault}</default>${associated}${tags}</item></networkAclSet>`,
  }
}

export const NO_ACLS: Answer = { xml: '<networkAclSet/>' }
export const DONE: Answer = { xml: '<return>true</return>' }
