/**
 * Names of container images, by the rules of containerd (distribution/reference). The lab imports
 * this file too, so that both read a name alike. That is why it may import nothing.
 */

export interface ImageName {
  /** With its host: `docker.io/library/mongo`. */
  readonly repository: string
  readonly tag: string | undefined
  readonly digest: string | undefined
}

const DOCKER_HUB = 'docker.io'

export function parseImage(image: string): ImageName {
  const [, path = '', tag, digest] = /^([^@]*?)(?::([^:/@]*))?(?:@(.*))?$/s.exec(image) ?? []
  const [first = '', ...rest] = path.split('/')
  const hasHost = rest.length > 0 && (/[.:A-Z]/.test(first) || first === 'localhost')
  const host = hasHost && first !== `index.${DOCKER_HUB}` ? first : DOCKER_HUB
  const parts = hasHost ? rest : [first, ...rest]
  const isOfficial = host === DOCKER_HUB && parts.length === 1
  return { repository: [host, ...(isOfficial ? ['library'] : []), ...parts].join('/'), tag, digest }
}

/** `docker.io/library/mongo:8.0` for `mongo:8.0`. The tag and the digest stay as they are. */
export function fullImageName(image: string): string {
  return format(parseImage(image))
}

/**
 * The name by which a node pulls an image. It has either a digest or a tag:
 * `docker.io/library/redis:latest` for `redis`, and `x.io/db@sha256:…` for `x.io/db:1@sha256:…`.
 */
export function pulledImageName(image: string): string {
  const { repository, tag = 'latest', digest } = parseImage(image)
  return format({ repository, tag: digest === undefined ? tag : undefined, digest })
}

function format({ repository, tag, digest }: ImageName): string {
  return `${repository}${tag === undefined ? '' : `:${tag}`}${digest === undefined ? '' : `@${digest}`}`
}
