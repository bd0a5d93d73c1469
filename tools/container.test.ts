import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { HOST_PACKAGES } from '../lab/artifacts/host-packages.ts'
import { LOADING_PACKAGES } from '../lab/registry/load-image.ts'
import manifest from '../package.json' with { type: 'json' }

const read = (name: string): Promise<string> =>
  readFile(join(import.meta.dirname, '../.devcontainer', name), 'utf8')

test('the image has each package that the lab would install', async () => {
  const [, installed = ''] = /apt-get install([^&]*)/.exec(await read('Dockerfile')) ?? []
  expect(installed.split(/\s+/)).toEqual(
    expect.arrayContaining(Object.keys({ ...HOST_PACKAGES, ...LOADING_PACKAGES })),
  )
})

test('the container runs the command of `npm test`', async () => {
  expect(await read('test')).toContain(`\nexec ${manifest.scripts.test} "$@"\n`)
})
