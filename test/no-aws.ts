// Keeps unit tests, and the programs that they start, away from AWS and from the caller's account.
import { devNull } from 'node:os'

for (const name of Object.keys(process.env)) {
  if (name.startsWith('AWS_')) delete process.env[name]
}
Object.assign(process.env, {
  AWS_CONFIG_FILE: devNull,
  AWS_SHARED_CREDENTIALS_FILE: devNull,
  AWS_EC2_METADATA_DISABLED: 'true',
  // It is no URL, so a client without an endpoint of its own fails before it connects.
  AWS_ENDPOINT_URL: 'tests must name their own endpoint',
})
