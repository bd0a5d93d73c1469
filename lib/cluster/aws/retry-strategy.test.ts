import { createServer } from 'node:http'
import { describe, expect, onTestFinished, test } from 'vitest'
import { isMomentary } from '../../base/std/poll.ts'
import { closeServer, listenOnLoopback } from '../../base/std/testing/listen.ts'
import { whoAmI } from './identity.ts'
import { shortenRetries } from '../../base/std/testing/shorten-retries.ts'

/** Asks an STS that drops some connections, and then always refuses. */
async function ask(minutesAhead: number, code: string, status: number, drops = 0) {
  shortenRetries()
  let tries = 0
  const server = createServer(({ socket }, response) => {
    if (++tries <= drops) socket.destroy()
    response
      .writeHead(status, { date: new Date(Date.now() + minutesAhead * 60_000).toUTCString() })
      .end(`<ErrorResponse><Error><Code>${code}</Code></Error></ErrorResponse>`)
  })
  const endpoint = await listenOnLoopback(server)
  onTestFinished(() => closeServer(server))
  const access = { region: 'eu-west-1', endpoint, accessKeyId: 'a', secretAccessKey: 's' }
  const refusal = await whoAmI(access).catch((error: unknown) => error)
  expect(refusal).toMatchObject({ name: code })
  return { tries, mayPass: isMomentary(refusal) }
}

describe.for([-20, 5, 600])("if AWS's clock is %i minutes ahead of ours", (minutes) => {
  test.for([
    ['AccessDenied', 403, 1, false],
    ['DryRunOperation', 412, 1, false],
    // The second try has AWS's time in its signature.
    ['RequestExpired', 400, 2, false],
    ['SignatureDoesNotMatch', 403, 2, false],
    ['InternalFailure', 500, 6, true],
    ['Throttling', 400, 10, true],
  ] as const)('%s (%i) is tried %i times', async ([code, status, tries, mayPass]) => {
    expect(await ask(minutes, code, status)).toEqual({ tries, mayPass })
  })
})

test('a refused signature gets its second try after a dropped connection too', async () => {
  expect(await ask(20, 'RequestExpired', 400, 1)).toMatchObject({ tries: 3 })
})
