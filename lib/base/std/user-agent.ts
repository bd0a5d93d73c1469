import manifest from '../../../package.json' with { type: 'json' }

/** Names zonefall in the audit logs of Kubernetes and AWS. */
export const USER_AGENT: string = `zonefall/${manifest.version}`
