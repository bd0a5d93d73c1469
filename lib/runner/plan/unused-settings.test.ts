import { expect, test } from 'vitest'
import { settingsSchema } from '../config/settings.ts'
import { notesOnUnusedSettings } from './unused-settings.ts'

const WAIT = { options: { wait: 1 } }
const LOGIN = { credentials: { secret: 'mine' } }

const notesOn = (tested: string[], databases: object): string[] =>
  notesOnUnusedSettings(tested, settingsSchema.parse({ databases }))

test.for<[string, string, object]>([
  ['valkey', 'valkey-cluster', WAIT],
  ['valkey-cluster', 'valkey', WAIT],
  ['postgresql', 'patroni', LOGIN],
  ['mysql', 'galera', LOGIN],
])('the settings of %s are not those of %s', ([given, tested, settings]) => {
  expect(notesOn([tested], { [given]: settings })).toEqual([
    expect.stringMatching(`ignores databases.${given}\\..* go under databases.${tested} `),
  ])
})

test('a setting is missed although the right name has others', () => {
  expect(notesOn(['valkey-cluster'], { valkey: WAIT, 'valkey-cluster': LOGIN })).toHaveLength(1)
})

test.for<[string, string[], object]>([
  ['both have the setting', ['valkey-cluster'], { valkey: WAIT, 'valkey-cluster': WAIT }],
  ['both are tested', ['valkey', 'valkey-cluster'], { valkey: WAIT }],
  ['the other is another system', ['mysql'], { valkey: WAIT }],
  ['the other has its own manifests', ['valkey-cluster'], { valkey: { ...WAIT, manifests: 'a' } }],
])('there is no note if %s', ([, tested, databases]) => {
  expect(notesOn(tested, databases)).toEqual([])
})
