import { readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { imageTable } from '../registry/image-table.ts'
import { DIFFERENCES } from './differences.ts'

const page = await readFile(join(import.meta.dirname, '../../docs/concepts/limits.md'), 'utf8')
const images = await readFile(join(import.meta.dirname, '../README.md'), 'utf8')

describe('the description of the lab', () => {
  it.each(DIFFERENCES)('says: %s', (difference) => {
    expect(page).toContain(`- ${difference}\n`)
  })

  it.each(imageTable())('says what stands behind $name', ({ name, standsBehind }) => {
    expect(images).toContain(`| \`${name}\` | ${standsBehind} |`)
  })
})
