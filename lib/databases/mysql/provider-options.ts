import { derived, type Fact } from '../../base/model/fact.ts'
import type { Settings } from '../../discovery/server-config/settings.ts'

/** The values of one of Galera's options. They all stand in one setting, as `name=value;…`. */
export function providerOption(settings: Settings, name: string): Fact<string>[] {
  return settings.resolved('wsrep_provider_options').flatMap((fact) =>
    fact.value.split(';').flatMap((option) => {
      const [key, value = ''] = option.split('=').map((part) => part.trim())
      return key === name ? [derived(value, fact)] : []
    }),
  )
}
