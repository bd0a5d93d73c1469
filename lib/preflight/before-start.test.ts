import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { checkBeforeStart } from './before-start.ts'

let dir = ''
beforeAll(async () => {
  vi.stubEnv('ZONEFALL_LAB', 'never-up')
  dir = await mkdtemp(join(tmpdir(), 'zonefall-before-'))
})
afterAll(() => rm(dir, { recursive: true }))

const POD = `
apiVersion: v1
kind: Pod
metadata: { name: db }
spec:
  priorityClassName: system-cluster-critical
  containers:
    - name: db
      env: [{ name: A, valueFrom: { secretKeyRef: { name: login, key: password } } }]
`

test('a new lab has no Secret but those of the manifests', async () => {
  const check = async (kind: 'lab' | 'kubeconfig', text: string): Promise<void> => {
    await writeFile(join(dir, 'db.yaml'), text)
    await checkBeforeStart({ kind }, { scenarios: [{ id: 'mine/x/y' }], manifests: { mine: dir } })
  }
  await expect(check('lab', POD)).rejects.toMatchObject({
    message: "The database needs the Secret login (keys: password), which a new lab doesn't have.",
    hint: 'Add it to the manifests.',
  })
  // Another cluster may have it.
  await check('kubeconfig', POD)
  await check('lab', `${POD}---\napiVersion: v1\nkind: Secret\nmetadata: { name: login }\n`)
})
