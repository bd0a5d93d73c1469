import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { projectRoot } from '../../runner/config/root.ts'
import { scenarioFiles } from '../../runner/project/scenario-files.ts'
import { PACKAGE_ROOT } from '../../base/std/installation.ts'
import { loadSettings } from '../../runner/config/load-settings.ts'

export const EXAMPLE_FILE = 'scenarios/cassandra/example.scenario.ts'
export const WORKFLOW_FILE = '.github/workflows/zonefall.yml'
const LAB_WORKFLOW_FILE = '.github/workflows/zonefall-lab.yml'

/** The example scenario by its path, for a project that has no scenario yet. */
export function exampleFiles(): Record<string, string> {
  if (scenarioFiles([projectRoot()]).length > 0) return {}
  return { [EXAMPLE_FILE]: readFileSync(join(PACKAGE_ROOT, 'examples', EXAMPLE_FILE), 'utf8') }
}

/** Whether the config file names a database to test. An example would then only add a nightly suite. */
export async function hasDatabase(): Promise<boolean> {
  const { databases = {} } = await loadSettings()
  return Object.values(databases).some(
    ({ manifests, existing, copyOf }) => manifests ?? existing ?? copyOf,
  )
}

/** @param where true stands for EKS */
export function workflowFiles(where: true | 'eks' | 'lab' = true): Record<string, string> {
  if (where === 'lab') {
    return { [LAB_WORKFLOW_FILE]: readFileSync(join(PACKAGE_ROOT, 'docs/nightly-lab.yml'), 'utf8') }
  }
  return { [WORKFLOW_FILE]: readFileSync(join(PACKAGE_ROOT, 'docs/nightly.yml'), 'utf8') }
}
