import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises'
import { dirname, join } from 'node:path'

/** The files of a client of AWS's SDK that grow with the number of its operations. */
const PER_OPERATION = /^(api_op_\w+|serializers|deserializers|validators|types\/types)\.go$/

/** A declaration at the top level of a file. */
interface Declaration {
  readonly text: string
  /** It is needed if other code has this word. Absent if it is always needed. */
  readonly name: string | undefined
}

/**
 * Copies a client of AWS's SDK for Go to `target`, without the operations that nobody calls. The lab's
 * programs call a few dozen of EC2's hundreds. What stays is unchanged, and the compiler fails if
 * something is missing.
 * @param callers folders with all Go code that imports the client
 */
export async function trimAwsClient(
  client: string,
  target: string,
  callers: readonly string[],
): Promise<void> {
  const trimmed = new Map<string, Declaration[]>()
  const pending: string[] = []
  const write = async (file: string, code: string): Promise<void> => {
    await mkdir(dirname(join(target, file)), { recursive: true })
    await writeFile(join(target, file), code)
  }
  await write('go.mod', await readFile(join(client, 'go.mod'), 'utf8'))
  for (const folder of [client, ...callers]) {
    for (const file of await readdir(folder, { recursive: true })) {
      if (!file.endsWith('.go') || file.endsWith('_test.go')) continue
      const whole = await readFile(join(folder, file), 'utf8')
      // Comments name many other operations.
      const code = whole.replaceAll(/^\t*\/\/.*\n/gm, '')
      if (folder === client && PER_OPERATION.test(file)) trimmed.set(file, declarationsOf(code))
      else {
        pending.push(code)
        if (folder === client) await write(file, whole)
      }
    }
  }
  const unused = Map.groupBy([...trimmed.values()].flat(), ({ name }) => name)
  const use = (name: string | undefined): void => {
    for (const { text } of unused.get(name) ?? []) pending.push(text)
    unused.delete(name)
  }
  use(undefined)
  // The loop also visits what `use` appends.
  for (const code of pending) for (const word of code.match(/\w+/g) ?? []) use(word)
  for (const [file, declarations] of trimmed) {
    const kept = declarations.filter(({ name }) => !unused.has(name)).map(({ text }) => text)
    await write(file, withoutUnusedImports(kept.join('')))
  }
}

/** The code is generated and formatted, so only a declaration has a keyword in the first column. */
function declarationsOf(code: string): Declaration[] {
  return code.split(/^(?=(?:func|type|var|const) )/m).map((text) => {
    const [, receiver, func] = /^func (?:\((?:\w+ )?\*?(\w+)\) )?(\w+)/.exec(text) ?? []
    // A method stays with its type, because an interface may need it. The operations are the exception.
    const ofFunc = receiver === undefined || receiver === 'Client' ? func : receiver
    // `var _ Interface = …` only asserts something about the interface.
    const name = ofFunc ?? /^(?:type|var _) (\w+)/.exec(text)?.[1]
    return { text, name: name === 'init' ? undefined : name }
  })
}

/** Go refuses an import that a file doesn't use, unless its name is `_`. */
function withoutUnusedImports(code: string): string {
  return code.replace(/^import \(\n[^)]*\)/m, (imports) =>
    imports.replaceAll(
      /^\t(?:(\w+) )?("(?:.*\/)?(.+)")$/gm,
      (line, alias: string | undefined, path: string, last: string) =>
        new RegExp(`\\b${alias ?? last}\\.[A-Z]`).test(code) ? line : `\t_ ${path}`,
    ),
  )
}
