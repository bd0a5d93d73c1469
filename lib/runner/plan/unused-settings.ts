import { CONFIG_FILE } from '../config/load-settings.ts'
import type { Settings } from '../config/settings.ts'
import { databaseOf, shippedSetups } from '../../discovery/recognition/known-databases.ts'

/**
 * Warnings about settings that stand under the name of a similar database, such as `valkey` for a
 * Valkey Cluster. They are no refusal, because one config file may serve both.
 *
 * @param tested the setups in which the run tests the user's own databases
 */
export function notesOnUnusedSettings(
  tested: readonly string[],
  { databases = {} }: Settings = {},
): string[] {
  const unused = shippedSetups().filter((name) => {
    const { manifests, existing } = databases[name] ?? {}
    return !tested.includes(name) && manifests === undefined && existing === undefined
  })
  return tested.flatMap((setup) => {
    const own = databases[setup] ?? {}
    return unused
      .filter((name) => databaseOf(name)?.port === databaseOf(setup)?.port)
      .filter((name) => Object.keys(databases[name] ?? {}).some((key) => !(key in own)))
      .map(
        (name) =>
          `This run ignores databases.${name}. The settings of the tested database go under databases.${setup} in ${CONFIG_FILE}.`,
      )
  })
}
