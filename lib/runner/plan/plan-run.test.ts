import { join } from 'node:path'
import { expect, test, vi } from 'vitest'
import { INSTALL_ROOT } from '../../base/std/installation.ts'
import { chooseTarget } from '../project/choose-target.ts'
import { planRun } from './plan-run.ts'

vi.mock(import('../project/choose-target.ts'), { spy: true })

const SETUPS = ['etcd', 'valkey']

test.for(SETUPS)('a run of %s asks the lab for no image of another setup', async (chosen) => {
  const known = SETUPS.map((setup) => ({
    id: `${setup}/own/one`,
    file: `scenarios/${setup}/own.scenario.ts`,
    title: 'one',
    options: { tags: [] },
  }))
  const manifests = Object.fromEntries(
    SETUPS.map((setup) => [setup, join(INSTALL_ROOT, 'manifests', setup)]),
  )
  await planRun(known, { target: 'lab', out: 'reports', filters: [chosen], manifests })
  const { images = [], givenImages = [] } = vi.mocked(chooseTarget).mock.lastCall?.[0] ?? {}
  for (const asked of [images, givenImages]) {
    expect(SETUPS.filter((setup) => asked.some((image) => image.includes(setup)))).toEqual([chosen])
  }
})

test.for([
  ['cassandra', false, true],
  ['cassandra', true, undefined],
  ['valkey-cluster', false, undefined],
] as const)(
  '%s, as the team’s own: %s, may run on any Kubernetes: %s',
  async ([setup, isOwn, any]) => {
    const known = [
      {
        id: `${setup}/a/one`,
        file: `scenarios/${setup}/a.scenario.ts`,
        title: 'one',
        options: { tags: [] },
      },
    ]
    const manifests = isOwn ? { [setup]: join(INSTALL_ROOT, 'manifests', setup) } : {}
    const { place } = await planRun(known, {
      target: 'lab',
      out: 'reports',
      filters: [setup],
      manifests,
    })
    expect(place.anyKubernetes).toBe(any)
  },
)
