import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { projectRoot } from '../../runner/project/root.ts'
import { scenarioFiles } from '../../runner/project/scenario-files.ts'
import { PACKAGE_ROOT } from '../../base/std/installation.ts'

export const EXAMPLE_FILE = 'scenarios/cassandra/example.scenario.ts'
export const WORKFLOW_FILE = '.github/workflows/zonefall.yml'

/** The example scenario by its path, for a project that has no scenario yet. */
export function exampleFiles(): Record<string, string> {
  if (scenarioFiles([projectRoot()]).length > 0) return {}
  return { [EXAMPLE_FILE]: readFileSync(join(PACKAGE_ROOT, 'examples', EXAMPLE_FILE), 'utf8') }
}

export function workflowFiles(): Record<string, string> {
  return { [WORKFLOW_FILE]: readFileSync(join(PACKAGE_ROOT, 'docs/nightly.yml'), 'utf8') }
}
