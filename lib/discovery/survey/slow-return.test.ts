import { expect, test } from 'vitest'
import { manifest } from './testing/manifests.ts'
import { assess } from './testing/objects.ts'

function ringWith(storage: string, container: object) {
  const claim = { resources: { requests: { storage } } }
  return assess(manifest('ring', 'cassandra', 3, { claim, container }))[0]
}

const livenessProbe = { initialDelaySeconds: 90 }

test('a short probe on a large volume gets a note, and the same result', () => {
  const [short, none] = [ringWith('2Ti', { livenessProbe }), ringWith('2Ti', {})]
  expect(short?.slowReturn).toMatch(/^The liveness probe .* about 2 min 00 s .* 2.0 TiB/)
  expect([none?.slowReturn, none?.result]).toEqual([undefined, short?.result])
})

test('a small volume gets none, and neither does a startup probe that allows enough', () => {
  const startupProbe = { failureThreshold: 720 }
  expect(ringWith('20Gi', { livenessProbe })?.slowReturn).toBeUndefined()
  expect(ringWith('500Gi', { livenessProbe, startupProbe })?.slowReturn).toBeUndefined()
})

test('the printed fix is enough for the volume that it is printed for', () => {
  const note = ringWith('2Ti', { livenessProbe })?.slowReturn ?? ''
  const startupProbe = { failureThreshold: Number(/failureThreshold: (\d+)/.exec(note)?.[1]) }
  expect(ringWith('2Ti', { livenessProbe, startupProbe })?.slowReturn).toBeUndefined()
})
