import { join } from 'node:path'
import { expect, test } from 'vitest'
import { INSTALL_ROOT } from '../../../lib/base/std/installation.ts'
import { loadManifests } from '../../../lib/cluster/manifests/manifests.ts'
import { MYSQL_DEFECTS } from './table.ts'

const ofManifests = MYSQL_DEFECTS.filter(({ seams }) => seams.manifests)

test.each(ofManifests)('$name changes the manifests', async ({ seams, red }) => {
  const setup = red.id.split('/')[0] ?? ''
  const before = await loadManifests(join(INSTALL_ROOT, 'manifests', setup))
  expect(seams.manifests?.(before)).not.toEqual(before)
})
