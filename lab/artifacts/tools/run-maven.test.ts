import { expect, it } from 'vitest'

import { proxyVariables } from './run-maven.ts'

it("splits the environment's proxy for Maven", () => {
  const env = { HTTPS_PROXY: 'ann:p%40ss@proxy.example:3128', no_proxy: '.corp.example, nexus' }
  expect(proxyVariables(env)).toEqual({
    PROXY_HOST: 'proxy.example',
    PROXY_PORT: '3128',
    PROXY_USER: 'ann',
    PROXY_PASSWORD: 'p@ss',
    PROXY_EXCEPT: 'corp.example|*.corp.example|nexus|*.nexus',
  })
  expect(proxyVariables({})).toBeUndefined()
  expect(() => proxyVariables({ https_proxy: 'a b' })).toThrow('HTTPS_PROXY must be like')
})
