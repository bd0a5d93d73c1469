import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { parseDocument } from 'yaml'
import type { Artifacts } from '../artifacts/ensure-artifacts.ts'
import { IMAGES } from '../artifacts/image-names.ts'
import { runCommand } from '../artifacts/run-command.ts'
import type { BootEvent } from '../daemon/config.ts'
import type { LabPaths } from '../std/paths.ts'

const NAMESPACE = 'cnpg-system'
const DEPLOYMENT = [`--namespace=${NAMESPACE}`, 'deployment/cnpg-controller-manager']

/**
 * The operator's settings, which it reads when it starts. By default, clusters without an `imageName`
 * get an image that the lab doesn't have.
 */
const SETTINGS = {
  apiVersion: 'v1',
  kind: 'List',
  items: [
    { apiVersion: 'v1', kind: 'Namespace', metadata: { name: NAMESPACE } },
    {
      apiVersion: 'v1',
      kind: 'ConfigMap',
      metadata: { name: 'cnpg-controller-manager-config', namespace: NAMESPACE },
      data: { POSTGRES_IMAGE_NAME: IMAGES.postgresql.names[0] },
    },
  ],
}

/** The last object of its manifest. */
const LAST = 'validatingwebhookconfiguration/cnpg-validating-webhook-configuration'

/**
 * Installs CloudNativePG in a lab that is up, as its documentation says, and waits until it answers.
 * If it is there already, it stays as it is, because the user may have changed it.
 *
 * @throws ArtifactError with the path of the log
 */
export async function installOperator(
  paths: LabPaths,
  artifacts: Artifacts,
  onEvent: (event: BootEvent) => void,
): Promise<void> {
  const begin = performance.now()
  const about = { step: 'operator.postgresql', text: 'CloudNativePG answering' }
  onEvent({ ...about, state: 'begin' })
  const kubectl = (...args: readonly string[]): Promise<void> =>
    runCommand(
      [artifacts.kubectl, `--kubeconfig=${paths.kubeconfig}`, ...args],
      join(paths.logs, 'install-operator.log'),
    )
  const isThere = await kubectl('get', LAST).then(
    () => true,
    () => false,
  )
  if (!isThere) {
    const settings = join(paths.root, 'operator-settings.json')
    await writeFile(settings, JSON.stringify(SETTINGS))
    const operator = join(paths.root, 'operator.yaml')
    await writeFile(
      operator,
      withUsualEviction(await readFile(artifacts.postgresqlOperator, 'utf8')),
    )
    const files = [settings, operator]
    // Its largest objects don't fit into the annotation of a client-side apply.
    await kubectl('apply', '--server-side', ...files.map((file) => `--filename=${file}`))
  }
  await kubectl('rollout', 'status', '--timeout=180s', ...DEPLOYMENT)
  onEvent({ ...about, state: 'end', elapsedMs: Math.round(performance.now() - begin) })
}

/** Adds what EKS would add. A lab with short timers would otherwise replace a lost operator within a trial. */
function withUsualEviction(manifest: string): string {
  const tolerations = ['not-ready', 'unreachable'].map((taint) => ({
    key: `node.kubernetes.io/${taint}`,
    operator: 'Exists',
    effect: 'NoExecute',
    tolerationSeconds: 300,
  }))
  // The other documents are large, so only the Deployment is parsed.
  const documents = manifest.split(/^---\n/m).map((text) => {
    if (!/^kind: Deployment$/m.test(text)) return text
    const deployment = parseDocument(text)
    deployment.setIn(['spec', 'template', 'spec', 'tolerations'], tolerations)
    return deployment.toString()
  })
  return documents.join('---\n')
}
