import { afterAll, beforeAll, scenario } from '../../../../fixtures/index.ts'

let calls = 0

beforeAll(() => {
  calls += 1
  if (calls === 1) throw new Error('The table exists.')
})
afterAll(() => console.log('afterAll'))

for (const name of ['one', 'two']) {
  scenario(name, { title: 'it would pass after a second try' }, async ({ zones, expect }) => {
    expect(zones).toHaveLength(3)
  })
}
