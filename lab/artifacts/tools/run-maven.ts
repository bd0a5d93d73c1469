import { existsSync } from 'node:fs'
import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { getCACertificates } from 'node:tls'

import { ArtifactError } from '../artifact-error.ts'
import type { BuildContext } from '../recipe.ts'

const HOST_SETTINGS = '/etc/maven/settings.xml'

/** Runs the Maven of the artifact `java`, with this host's settings, proxy and certificates. */
export async function runMaven(context: BuildContext, args: readonly string[]): Promise<void> {
  const cwd = context.scratchDir
  const authorities = new Set([...getCACertificates('system'), ...getCACertificates('default')])
  await writeFile(join(cwd, 'trusted.jks'), trustStore([...authorities]))
  const proxy = proxyVariables(process.env)
  const settings = proxy ? join(cwd, 'proxy.xml') : HOST_SETTINGS
  if (proxy) await writeFile(settings, proxySettings(Number(proxy['PROXY_PORT'])))
  const options = [
    `-Dmaven.repo.local=${join(cwd, 'repository')}`,
    ...(existsSync(settings) ? ['--global-settings', settings] : []),
  ]
  const env = {
    ...proxy,
    JAVA_HOME: join(context.input('java'), '17'),
    MAVEN_OPTS: `-XX:TieredStopAtLevel=1 -Djavax.net.ssl.trustStore=trusted.jks ${process.env['MAVEN_OPTS'] ?? ''}`,
  }
  const program = join(context.input('java'), 'maven/bin/mvn')
  await context.run([program, ...options, ...args], { cwd, env })
}

/** Maven ignores HTTPS_PROXY. Its settings take variables for texts, but not for numbers. */
function proxySettings(port: number): string {
  return `<settings><proxies><proxy>
    <id>zonefall</id>
    <host>\${env.PROXY_HOST}</host>
    <port>${port}</port>
    <username>\${env.PROXY_USER}</username>
    <password>\${env.PROXY_PASSWORD}</password>
    <nonProxyHosts>\${env.PROXY_EXCEPT}</nonProxyHosts>
  </proxy></proxies></settings>`
}

/** The variables of `proxySettings`, if the environment names a proxy. */
export function proxyVariables(env: NodeJS.ProcessEnv): Record<string, string> | undefined {
  const given = env['https_proxy'] || env['HTTPS_PROXY']
  if (!given) return undefined
  const url = URL.parse(given.includes('://') ? given : `http://${given}`)
  if (url === null) throw new ArtifactError('HTTPS_PROXY must be like http://proxy.example:3128.')
  const direct = (env['no_proxy'] || env['NO_PROXY'] || '').match(/[^,\s]+/g) ?? []
  return {
    PROXY_HOST: url.hostname,
    PROXY_PORT: url.port || '80',
    PROXY_USER: decodeURIComponent(url.username),
    PROXY_PASSWORD: decodeURIComponent(url.password),
    PROXY_EXCEPT: direct
      .map((host) => host.replace(/^\*?\./, ''))
      .flatMap((host) => [host, `*.${host}`])
      .join('|'),
  }
}

/**
 * PEM certificates as a Java key store (JKS, version 1). Java reads no PEM bundle, and keytool
 * imports one certificate per call. Without a password, Java expects no digest at the end.
 */
function trustStore(certificates: readonly string[]): Buffer {
  const number = (value: number, bytes: number): Buffer =>
    Buffer.from(value.toString(16).padStart(bytes * 2, '0'), 'hex')
  const entries = certificates.flatMap((pem, index) => {
    const [trustedTag, date] = [number(2, 4), number(0, 8)]
    const alias = Buffer.from(String(index))
    const der = Buffer.from(pem.replaceAll(/-----.*?-----/g, ''), 'base64')
    return [trustedTag, number(alias.length, 2), alias, date, number(der.length, 4), der]
  })
  const header = [0xfeedfeed, 1, certificates.length].map((value) => number(value, 4))
  return Buffer.concat([...header, ...entries])
}
