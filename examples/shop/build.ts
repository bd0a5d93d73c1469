/**
 * Writes the manifests of both forms: the database, the shop, and a ConfigMap with the shop's code.
 * The code is bundled with pg, so that it runs on the stock Node image, and needs no registry.
 */
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { build } from 'rolldown'

const here = (path: string): string => join(import.meta.dirname, path)

await mkdir(here('build'), { recursive: true })
for (const form of ['hanging', 'mended']) {
  const { output } = await build({
    input: here(`${form}.ts`),
    platform: 'node',
    external: ['pg-native'],
    write: false,
    output: { format: 'esm', minify: true, codeSplitting: false },
  })
  const code = {
    apiVersion: 'v1',
    kind: 'ConfigMap',
    metadata: { name: 'shop-code' },
    binaryData: { 'shop.mjs': Buffer.from(output[0].code).toString('base64') },
  }
  const documents = [
    await readFile(here('../deploy/orders.yaml'), 'utf8'),
    await readFile(here('shop.yaml'), 'utf8'),
    `${JSON.stringify(code)}\n`,
  ]
  await writeFile(here(`build/${form}.yaml`), documents.join('---\n'))
}
