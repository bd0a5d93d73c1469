import type { V1Container } from '@kubernetes/client-node'

interface Image {
  /** Matches its `repositoryOf`. */
  readonly name: RegExp
  readonly ignores?: RegExp
}

let known: readonly Image[] = []

export function setStockImages(all: readonly Image[]): void {
  known = all
}

/** `library/mysql` for `mysql:8.4`, and `bitnami/mysql` for `example.com/bitnami/mysql`. */
export function repositoryOf({ image = '' }: V1Container): string {
  const [name = '', folder = 'docker.io'] = image.split('/').toReversed()
  return `${folder === 'docker.io' ? 'library' : folder}/${name.split(/[:@]/)[0]}`
}

/** Whether the entry point of a container's image is known to ignore a variable. */
export function isIgnored(container: V1Container, variable: string): boolean {
  return known.some(
    ({ name, ignores }) => ignores?.test(variable) && name.test(repositoryOf(container)),
  )
}
