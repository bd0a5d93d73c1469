import { existsSync, readdirSync } from 'node:fs'
import { join, matchesGlob, resolve } from 'node:path'
import { shellWord } from '../../../base/std/shell-word.ts'
import { readText } from '../../../cluster/manifests/repository/read-text.ts'
import { foldersUp, type Repository } from '../../../cluster/manifests/repository/repository.ts'
import {
  fileOf,
  type Source,
  type Unapplied,
} from '../../../cluster/manifests/repository/source.ts'
import { fluxCommand, type Install } from './gitops.ts'

/** What Argo CD or Flux would do to the objects of a folder, and the survey doesn't. */
export function overridesOf(
  install: Install,
  folder: string,
  { objects }: Source,
  repository: Repository,
): Unapplied[] {
  const { by, name, otherFields = [], skips = [] } = install
  const isArgo = by.object.kind?.startsWith('Application') === true
  const files = objects.map(({ origin }) => resolve(fileOf(origin)))
  const hits = (pattern: string): boolean =>
    files.some((file) =>
      [`/**/${pattern}`, `/**/${pattern}/**`].some((one) => matchesGlob(file, one)),
    )
  const beside = isArgo
    ? readdirSync(folder)
        .filter((one) => one.startsWith('.argocd-source'))
        .map((one) => join(folder, one))
    : foldersUp(folder)
        .map((one) => join(one, '.sourceignore'))
        .filter((file) => repository.contains(file) && existsSync(file))
        .filter((file) =>
          readText(file)
            .text.match(/^[^#!\s].*/gm)
            ?.some((line) => hits(line.trim().replaceAll(/^\/|\/$/g, ''))),
        )
  const fields = [...otherFields, ...(skips.some(hits) ? ['directory.exclude'] : [])]
  const render = isArgo
    ? `argocd app manifests ${shellWord(name)}`
    : fluxCommand(install, repository.nameOf(folder))
  const command = `${render} | npx zonefall survey -f -`
  return [
    ...fields.map((field) => ({
      path: fileOf(by.origin),
      reason: `${by.origin} sets ${field}, which was not applied.`,
      command,
    })),
    ...beside
      .map((file) => repository.nameOf(file))
      .map((path) => ({
        path,
        reason: `${path} changes what is installed, and was not applied.`,
        command,
      })),
  ]
}
