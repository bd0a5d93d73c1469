import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'

/** The generated files of client-go that name every API group. */
const LISTS = [
  'kubernetes/clientset.go',
  'kubernetes/scheme/register.go',
  'informers/factory.go',
  'informers/generic.go',
]

/** An import of one API group, with its alias and the group's name. */
const GROUP_IMPORT =
  /^\t(\w+) "k8s\.io\/(?:api|client-go\/(?:informers|kubernetes\/typed))\/(\w+)[^"]*"\n/gm

/** It lies among the informers of the groups. */
const NO_GROUP = 'internalinterfaces'

/**
 * Removes all other API groups from a copy of client-go, so that Go doesn't compile them. What stays
 * is unchanged, and the compiler fails if a program calls a group that is missing.
 * @param groups as their folders are called, such as `core`
 */
export async function trimKubernetesClient(copy: string, groups: readonly string[]): Promise<void> {
  for (const file of LISTS) {
    const path = join(copy, file)
    let code = await readFile(path, 'utf8')
    for (const [line, alias = '', group = ''] of code.matchAll(GROUP_IMPORT)) {
      if (group !== NO_GROUP && !groups.includes(group))
        code = withoutUses(code.replace(line, ''), alias)
    }
    await writeFile(path, code)
  }
}

/** The code is formatted, so the body of a function or a case is the deeper lines that follow it. */
function withoutUses(code: string, alias: string): string {
  const use = String.raw`^(\t*)(?=\S).*\b${alias}\.[A-Z].*`
  const body = String.raw`\n(?:\1\t.*\n)*`
  return code.replaceAll(new RegExp(String.raw`${use}(?:\{${body}\1\}\n|(?<!\{)${body})`, 'gm'), '')
}
