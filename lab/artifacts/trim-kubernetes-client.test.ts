import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'

import { expect, it, onTestFinished } from 'vitest'

import { trimKubernetesClient } from './trim-kubernetes-client.ts'

/** Generated files for some groups. The alias `v1` is the end of the alias `corev1`. */
function filesFor(groups: string[][]) {
  const each = (text: (name?: string, alias?: string) => string) =>
    groups.map(([name, alias]) => text(name, alias)).join('')
  return {
    'kubernetes/clientset.go': `import (
${each((name, alias) => `\t${alias} "k8s.io/client-go/kubernetes/typed/${name}/v1"\n`)})
type Clientset struct {
${each((name, alias) => `\t${name} *${alias}.Client\n`)}}
${each((name, alias) => `func (c *Clientset) ${name}() ${alias}.Client {\n\treturn c.${name}\n}\n`)}`,
    'kubernetes/scheme/register.go': `import (
${each((name, alias) => `\t${alias} "k8s.io/api/${name}/v1"\n`)})
var builder = Builder{
${each((_, alias) => `\t${alias}.AddToScheme,\n`)}}
`,
    'informers/factory.go': `import (
\tshared "k8s.io/client-go/informers/internalinterfaces"
${each((name, alias) => `\t${alias} "k8s.io/client-go/informers/${name}"\n`)})
type Factory interface {
\tshared.Factory
${each((name, alias) => `\t${name}() ${alias}.Interface\n`)}}
`,
    'informers/generic.go': `import (
${each((name, alias) => `\t${alias} "k8s.io/api/${name}/v1"\n`)})
func ForResource() {
\tswitch resource {
${each((name, alias) => `\tcase ${alias}.Resource:\n\t\treturn f.${name}()\n`)}\t}
}
`,
  }
}

it('leaves the code that the generator would write for the wanted groups', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'zonefall-client-'))
  onTestFinished(() => rm(folder, { recursive: true }))
  const core = ['core', 'corev1']
  for (const [file, code] of Object.entries(filesFor([['apps', 'v1'], core, ['rbac', 'rbacv1']]))) {
    await mkdir(dirname(join(folder, file)), { recursive: true })
    await writeFile(join(folder, file), code)
  }
  await trimKubernetesClient(folder, ['core'])
  for (const [file, code] of Object.entries(filesFor([core])))
    expect(await readFile(join(folder, file), 'utf8')).toBe(code)
})
