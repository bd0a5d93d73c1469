import { createServer } from 'node:http'
import { text } from 'node:stream/consumers'
import { expect, onTestFinished, test } from 'vitest'
import { closeServer, listenOnLoopback } from '../../base/std/testing/listen.ts'
import { HEAL_ROLE, roleFault } from './service-role.ts'
import { shortenRetries } from '../../base/std/testing/shorten-retries.ts'

const TRUST = { Statement: { Effect: 'Allow', Principal: { Service: HEAL_ROLE.principal } } }
const ROLE = `<Role><Arn>arn</Arn><AssumeRolePolicyDocument>${encodeURIComponent(JSON.stringify(TRUST))}</AssumeRolePolicyDocument></Role>`

/** Asks the IAM of an account in an organization, which the lab doesn't have. */
async function ask(account: {
  readonly allowedRegion: string
  readonly hasPolicy: boolean
  readonly status?: number
}): Promise<{ fault: string | undefined; unchecked: string[] }> {
  const answer = (form: URLSearchParams): string => {
    const action = form.get('Action')
    const byOrganization =
      form.get('PolicyExclusionList.member.1.PolicyType') === 'scp' ||
      [...form.values()].join().includes(`aws:RequestedRegion,${account.allowedRegion}`)
    const simulated = `<EvaluationResults><member>
      <EvalDecision>${byOrganization && account.hasPolicy ? 'allowed' : 'implicitDeny'}</EvalDecision>
      <OrganizationsDecisionDetail><AllowedByOrganizations>${byOrganization}</AllowedByOrganizations></OrganizationsDecisionDetail>
    </member></EvaluationResults>`
    return `<${action}Response><${action}Result>${action === 'GetRole' ? ROLE : simulated}</${action}Result></${action}Response>`
  }
  const server = createServer((request, response) => {
    response.statusCode = account.status ?? 200
    void text(request).then((body) => response.end(answer(new URLSearchParams(body))))
  })
  const endpoint = await listenOnLoopback(server)
  onTestFinished(() => closeServer(server))
  const access = { region: 'eu-west-1', endpoint, accessKeyId: 'a', secretAccessKey: 's' }
  const calls = [{ action: 'ec2:StartInstances', on: ['i-1'], tags: {} }]
  const unchecked: string[] = []
  return {
    fault: await roleFault(access, HEAL_ROLE, calls, (one) => unchecked.push(one)),
    unchecked,
  }
}

test('a role passes in an organization that allows only its region', async () => {
  expect(await ask({ allowedRegion: 'eu-west-1', hasPolicy: true })).toEqual({ unchecked: [] })
})

test('a denial by the organization is a warning, and hides no missing policy', async () => {
  const unchecked = [expect.stringContaining('service control policies')]
  expect(await ask({ allowedRegion: 'us-east-1', hasPolicy: true })).toEqual({ unchecked })
  expect(await ask({ allowedRegion: 'us-east-1', hasPolicy: false })).toEqual({
    fault: 'may not call ec2:StartInstances on i-1',
    unchecked,
  })
})

test('if IAM fails, the role is reported as not checked', async () => {
  shortenRetries()
  expect(await ask({ allowedRegion: 'eu-west-1', hasPolicy: true, status: 500 })).toEqual({
    unchecked: ['Not checked: the IAM role zonefall-heal, because IAM does not answer.'],
  })
})
