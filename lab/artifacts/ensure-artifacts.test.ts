import { mkdtempDisposable } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { Cache } from './cache.ts'
import { missingRecipes } from './ensure-artifacts.ts'
import { FETCHED_TOOLS } from './recipe.ts'

test.for([
  [undefined, 'kubernetes-1.36'],
  ['1.31', 'kubernetes-1.31'],
] as const)(
  'a first build with the version %s makes only what the default run needs',
  async ([kubernetes, recipe]) => {
    await using empty = await mkdtempDisposable(join(tmpdir(), 'zonefall-cache-'))
    const names = (await missingRecipes({ kubernetes, cache: new Cache(empty.path) })).map(
      ({ name }) => name,
    )
    expect(names.filter((name) => !FETCHED_TOOLS.includes(name))).toEqual([
      'binaries',
      recipe,
      'node-rootfs',
      'debian-packages',
      'infra-images',
      'node-image',
      'cassandra-5.0-image',
      'ami',
    ])
  },
)
