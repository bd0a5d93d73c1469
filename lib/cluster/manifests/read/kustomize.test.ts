import { mkdtemp, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { loadManifests } from '../manifests.ts'
import { needsTool } from '../../../base/std/testing/needs-tool.ts'

let folder = ''
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'zonefall-kustomize-'))
  await writeFile(join(folder, 'kustomization.yml'), 'namePrefix: my-\nresources: [service.yaml]\n')
})
afterEach(async () => {
  vi.unstubAllEnvs()
  await rm(folder, { recursive: true })
})

test.runIf(needsTool('kubectl'))(
  'a kustomization is rendered, by its folder or its file',
  async () => {
    await expect(loadManifests(folder)).rejects.toMatchObject({
      message: expect.stringMatching(/^kubectl can't render \S+: (?!E\d).*service\.yaml/s),
      hint: `kubectl kustomize ${folder} > rendered.yaml`,
    })
    const service =
      'apiVersion: v1\nkind: Service\nmetadata: {name: ring}\nspec: {ports: [{port: 1}]}\n'
    await writeFile(join(folder, 'service.yaml'), service)
    for (const path of [folder, join(folder, 'kustomization.yml')]) {
      const objects = await loadManifests(path)
      expect(objects.map(({ object }) => object.metadata.name)).toEqual(['my-ring'])
    }
  },
)

test('without kubectl and kustomize the command is named', async () => {
  vi.stubEnv('PATH', folder)
  await expect(loadManifests(folder)).rejects.toMatchObject({
    message: `${folder} is a kustomization, and there is neither kubectl nor kustomize here to render it.`,
    hint: expect.stringContaining(`kubectl kustomize ${folder} > rendered.yaml`),
  })
})
