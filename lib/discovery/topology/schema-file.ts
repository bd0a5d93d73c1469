import type { Configuration } from '../server-config/configuration.ts'

/** A file beside the manifests that says how data is replicated. Nothing shows who runs it. */
export interface SchemaFile {
  /** For messages. Its ending tells which system it is for. */
  readonly path: string
  /** Only those about replication, because others may hold passwords. */
  readonly statements: readonly string[]
  /** Set if some of it was not read, because it is too large or can't be read. */
  readonly isCut?: boolean
  /** Set if it is in a ConfigMap: the place of that object, and the path with which a run gets it. */
  readonly configMap?: { readonly origin: string; readonly input: string }
}

/** The pattern for the end of a script's name. */
export const SCRIPT_NAME: string = String.raw`\.(sh|bash|mk)|makefile`

/** No command reads the lines of a schema file that follow this comment. */
export function developmentMark(path: string): string {
  const isScript = new RegExp(String.raw`(${SCRIPT_NAME})(\.\w+)?$`, 'i').test(path)
  return `${isScript ? '#' : '--'} zonefall: development only`
}

/** A workload whose scripts say how data is replicated. */
export interface SchemaScript {
  readonly config: Configuration
  /** `Job schema` */
  readonly title: string
  /** `Job/shop/schema` */
  readonly object: string
}

export function scriptOf(config: Configuration, namespace: string): SchemaScript {
  const [owner, name] = (config.pods[0]?.workload ?? '').split('/')
  return { config, title: `${owner} ${name}`, object: `${owner}/${namespace}/${name}` }
}
