import { globSync } from 'node:fs'
import { join } from 'node:path'
import type { Argument, Command, Option } from 'commander'
import { z } from 'zod'
import { $ } from 'zx'
import { propertiesOf } from './shapes.ts'

/** The commands, flags, arguments, settings and variables of a checkout, and the fields of its report. */
export async function declared(root: string): Promise<string[]> {
  // Releases before 0.3.0 have these folders at the top of lib/.
  const find = (file: string): string => globSync(`lib/{,*/}${file}`, { cwd: root })[0] ?? file
  const load = async <T>(file: string, name: string, schema: z.ZodType<T>): Promise<T> =>
    schema.parse(Reflect.get(await import(join(root, find(file))), name))
  const makeProgram = await load('cli/program.ts', 'makeProgram', z.custom<() => Command>())
  const settings = await load('config/settings.ts', 'settingsSchema', z.custom<z.ZodType>())
  const summary = await load('model/summary.ts', 'summarySchema', z.custom<z.ZodType>().optional())
  const variables = await load('config/environment.ts', 'VARIABLES', z.looseObject({}))
  return [
    ...commandsOf(makeProgram(), 'command'),
    ...propertiesOf(z.toJSONSchema(settings, { unrepresentable: 'any' }), 'setting '),
    ...(summary
      ? propertiesOf(z.toJSONSchema(summary, { unrepresentable: 'any' }), 'json report ')
      : []),
    ...Object.keys(variables).map((name) => `variable ${name}`),
  ]
}

function commandsOf(command: Command, path: string): string[] {
  return [
    path,
    ...command.aliases().map((alias) => `${path} is also ${alias}`),
    ...command.options.flatMap((option) => flagOf(option, `${path} ${option.long}`)),
    ...command.registeredArguments.flatMap((argument, at) =>
      argumentOf(argument, `${path} argument ${at + 1}`),
    ),
    ...command.commands.flatMap((below) => commandsOf(below, `${path} ${below.name()}`)),
  ]
}

function flagOf(
  { short, required, optional, variadic, argChoices = [] }: Option,
  path: string,
): string[] {
  return [
    path,
    ...(short === undefined ? [] : [`${path} is also ${short}`]),
    ...(required || optional ? [`${path} takes a value`] : []),
    ...(required ? [] : [`${path} stands alone`]),
    ...(variadic ? [`${path} takes several`] : []),
    ...argChoices.map((word) => `${path} = ${word}`),
  ]
}

function argumentOf({ required, variadic, argChoices = [] }: Argument, path: string): string[] {
  return [
    path,
    ...(required ? [] : [`${path} is optional`]),
    ...(variadic ? [`${path} takes several`] : []),
    ...argChoices.map((word) => `${path} = ${word}`),
  ]
}

/** The lab can be reached only by its command line. */
export async function labCommands(root: string, words: readonly string[] = []): Promise<string[]> {
  const run = $({ timeout: '2m' })
  const { stdout } = await run`${process.execPath} ${join(root, 'lab/cli/main.ts')} ${words} --help`
  const section = (title: string): string =>
    stdout.split('\n\n').find((text) => text.startsWith(title)) ?? ''
  const path = ['command lab', ...words].join(' ')
  const flags = section('Options:').matchAll(/^ {2}(?:(-\w), )?(--[a-z\d-]+)/gm)
  const args = section('Usage:').match(/[<[](?!options\]|command\])[^\s>\]]+[>\]]/g) ?? []
  const lines = [
    path,
    ...[...flags].flatMap(([, short, long]) => [
      `${path} ${long}`,
      ...(short ? [`${path} ${long} is also ${short}`] : []),
    ]),
    ...args.flatMap((word, at) => [
      `${path} argument ${at + 1}`,
      ...(word.startsWith('[') ? [`${path} argument ${at + 1} is optional`] : []),
    ]),
  ]
  for (const name of section('Commands:').match(/(?<=^ {2})[a-z][a-z\d-]+(?= )/gm) ?? []) {
    if (name !== 'help') lines.push(...(await labCommands(root, [...words, name])))
  }
  return lines
}
