import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { $ } from 'zx/core'
import type { Administrator } from './administrator.ts'

export const POLICIES = join(import.meta.dirname, 'policies.yaml')

/**
 * Starts a webhook in the namespace `shop` that fails closed. It sees each change of a pod outside
 * that namespace and `kube-system`, and gives new pods a sidecar.
 *
 * @param dir for its certificate
 */
export async function installMesh(admin: Administrator, dir: string): Promise<void> {
  const [key, cert, file] = [join(dir, 'mesh.key'), join(dir, 'mesh.crt'), join(dir, 'mesh.json')]
  const name = ['-subj', '/CN=mesh', '-addext', 'subjectAltName=DNS:mesh.shop.svc']
  await $({
    quiet: true,
  })`openssl req -x509 -newkey rsa:2048 -nodes ${name} -keyout ${key} -out ${cert}`
  await admin.kubectl('-n shop create secret tls mesh', '--key', key, '--cert', cert)
  await admin.kubectl('apply -f', join(import.meta.dirname, 'mesh.yaml'))
  await admin.kubectl('-n shop rollout status deployment mesh --timeout=3m')
  const exempt = {
    key: 'kubernetes.io/metadata.name',
    operator: 'NotIn',
    values: ['shop', 'kube-system'],
  }
  const operations = ['CREATE', 'UPDATE', 'DELETE']
  const webhook = {
    name: 'mesh.example.com',
    admissionReviewVersions: ['v1'],
    sideEffects: 'None',
    failurePolicy: 'Fail',
    clientConfig: {
      caBundle: await readFile(cert, 'base64'),
      service: { namespace: 'shop', name: 'mesh' },
    },
    namespaceSelector: { matchExpressions: [exempt] },
    rules: [{ apiGroups: [''], apiVersions: ['v1'], resources: ['pods'], operations }],
  }
  const header = {
    apiVersion: 'admissionregistration.k8s.io/v1',
    kind: 'MutatingWebhookConfiguration',
  }
  await writeFile(
    file,
    JSON.stringify({ ...header, metadata: { name: 'mesh' }, webhooks: [webhook] }),
  )
  await admin.kubectl('apply -f', file)
}

/** Deletes the consent, and creates it again at once, as a GitOps tool does. */
export async function withdrawAndRestore(admin: Administrator): Promise<string> {
  const { data } = JSON.parse(await admin.kubectl('-n zonefall get configmap consent -o json'))
  const entries = Object.entries<string>(data).map(
    ([key, value]) => `--from-literal=${key}=${value}`,
  )
  await admin.kubectl('-n zonefall delete configmap consent')
  return admin.kubectl('-n zonefall create configmap consent', ...entries)
}
