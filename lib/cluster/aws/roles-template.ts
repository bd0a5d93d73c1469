import { stringify } from 'yaml'
import { partitionOf, type Policies } from './access-policy.ts'
import { FIS_ROLE, HEAL_ROLE, type ServiceRole } from './service-role.ts'

export interface RolesTemplateOptions {
  readonly clusterName: string
  /** The name of the role that runs act as. */
  readonly role: string
  /** Who may assume this role at first, as STS reports it. */
  readonly callerArn: string
  readonly policies: Policies
}

const GITHUB = 'token.actions.githubusercontent.com'
const ACCOUNT = 'arn:${AWS::Partition}:iam::${AWS::AccountId}'
/** A job of GitHub Actions lasts at most six hours. */
const MAX_SESSION_SECONDS = 21_600

/** A CloudFormation template with the three IAM roles for a cluster, as YAML. */
export function rolesTemplate({
  clusterName,
  role,
  callerArn,
  policies,
}: RolesTemplateOptions): string {
  const template = {
    AWSTemplateFormatVersion: '2010-09-09',
    Description: `IAM roles with which zonefall tests the EKS cluster ${clusterName}`,
    Parameters: {
      Users: {
        Type: 'CommaDelimitedList',
        Description: "ARNs of this account's IAM users and roles that may run zonefall",
        Default: principalPatterns(callerArn).join(','),
      },
      GitHubSubject: {
        Type: 'String',
        Description: 'Workflows that may run zonefall: repo:ORG/REPO:ref:refs/heads/main',
        Default: '',
      },
      CreateServiceRoles: {
        Type: 'String',
        Description: `false if the account has ${HEAL_ROLE.name} and ${FIS_ROLE.name} already`,
        AllowedValues: ['true', 'false'],
        Default: 'true',
      },
    },
    Conditions: {
      TrustsGitHub: { 'Fn::Not': [{ 'Fn::Equals': [{ Ref: 'GitHubSubject' }, ''] }] },
      CreatesServiceRoles: { 'Fn::Equals': [{ Ref: 'CreateServiceRoles' }, 'true'] },
    },
    Resources: {
      RunRole: runRole(role, policies.run),
      ...serviceRole('Heal', HEAL_ROLE, policies.heal),
      ...serviceRole('Fis', FIS_ROLE, policies.fis),
    },
  }
  // CloudFormation reads YAML 1.1, without aliases.
  return stringify(template, { version: '1.1', aliasDuplicateObjects: false, lineWidth: 0 })
}

/** The ARN of a session lacks its role's path, and roles of IAM Identity Center have one. */
function principalPatterns(callerArn: string): string[] {
  const [, account, role] = /:sts::(\d+):assumed-role\/([^/]+)\//.exec(callerArn) ?? []
  if (role === undefined) return [callerArn]
  const prefix = `arn:${partitionOf(callerArn)}:iam::${account}:role`
  return [`${prefix}/${role}`, `${prefix}/*/${role}`]
}

function runRole(name: string, policy: string): object {
  const users = {
    Effect: 'Allow',
    Principal: { AWS: { 'Fn::Sub': `${ACCOUNT}:root` } },
    Action: 'sts:AssumeRole',
    Condition: { ArnLike: { 'aws:PrincipalArn': { Ref: 'Users' } } },
  }
  const workflows = {
    Effect: 'Allow',
    Principal: { Federated: { 'Fn::Sub': `${ACCOUNT}:oidc-provider/${GITHUB}` } },
    Action: 'sts:AssumeRoleWithWebIdentity',
    Condition: {
      StringEquals: {
        [`${GITHUB}:aud`]: 'sts.amazonaws.com',
        [`${GITHUB}:sub`]: { Ref: 'GitHubSubject' },
      },
    },
  }
  return {
    Type: 'AWS::IAM::Role',
    Properties: {
      RoleName: name,
      MaxSessionDuration: MAX_SESSION_SECONDS,
      AssumeRolePolicyDocument: trustPolicy(users, {
        'Fn::If': ['TrustsGitHub', workflows, { Ref: 'AWS::NoValue' }],
      }),
      // Inline, because a managed policy may have only 6,144 characters.
      Policies: [{ PolicyName: 'zonefall', PolicyDocument: JSON.parse(policy) as unknown }],
    },
  }
}

/** All clusters of an account share such a role. The stack of each adds its own policy. */
function serviceRole(
  id: string,
  { name, principal }: ServiceRole,
  policy: string,
): Record<string, object> {
  return {
    [`${id}Role`]: {
      Type: 'AWS::IAM::Role',
      Condition: 'CreatesServiceRoles',
      Properties: {
        RoleName: name,
        AssumeRolePolicyDocument: trustPolicy({
          Effect: 'Allow',
          Principal: { Service: principal },
          Action: 'sts:AssumeRole',
        }),
      },
    },
    [`${id}Policy`]: {
      Type: 'AWS::IAM::RolePolicy',
      Properties: {
        RoleName: { 'Fn::If': ['CreatesServiceRoles', { Ref: `${id}Role` }, name] },
        PolicyName: { 'Fn::Sub': '${AWS::StackName}-${AWS::Region}' },
        PolicyDocument: JSON.parse(policy) as unknown,
      },
    },
  }
}

function trustPolicy(...statements: readonly object[]): object {
  return { Version: '2012-10-17', Statement: statements }
}

/** Whether IAM accepts a policy inline in a role (IAM User Guide, "IAM and STS quotas"). */
export function fitsIntoRole(policy: string): boolean {
  return policy.replaceAll(/\s/g, '').length <= 10_240
}
