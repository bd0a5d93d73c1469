import { globSync, readFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { readObjects } from '../../lib/cluster/manifests/manifests.ts'
import { INSTALL_ROOT } from '../../lib/base/std/installation.ts'
import { allRules } from '../../lib/discovery/rules/rules.ts'
import { assessCluster } from '../../lib/discovery/survey/assess.ts'
import { viewOfObjects } from '../../lib/discovery/topology/view-of-objects.ts'
import { ANSWERS } from './answers.ts'

const answers = Object.entries(ANSWERS)
  .filter(([, { needsRun }]) => !needsRun)
  .map(([path, answer]) => [answer.manifests ?? path, answer] as const)

test('every setup and verdict case has an answer', () => {
  const files = globSync('manifests/{*,verdicts/*}/*.yaml', { cwd: INSTALL_ROOT })
  const folders = new Set(files.map((file) => dirname(file)))
  const missing = [...folders].filter((folder) => answers.every(([path]) => path !== folder))
  // The first is no database. The others start only on the volumes of a migration.
  expect(missing.toSorted()).toEqual([
    'manifests/access',
    'manifests/cassandra-from-ec2',
    'manifests/cassandra-migrated',
  ])
})

test('the patient group differs from the recommended group in one setting', () => {
  const [patient, recommended] = ['verdicts/mysql-patient-group', 'mysql-group'].map((folder) =>
    readFileSync(join(INSTALL_ROOT, 'manifests', folder, '30-configmap.yaml'), 'utf8')
      .split('\n')
      .filter((line) => !/^\s*(#|group-replication-member-expel-timeout=)/.test(line)),
  )
  expect(patient).toEqual(recommended)
})

async function survey(path: string): Promise<{ result: string; all: string[]; high: string[] }[]> {
  const { view } = viewOfObjects(await readObjects(join(INSTALL_ROOT, path)))
  return assessCluster(view).map(({ result, risks }) => ({
    result,
    all: risks.filter(({ severity }) => severity !== 'low').map(({ id }) => id),
    high: risks.filter(({ severity }) => severity === 'high').map(({ id }) => id),
  }))
}

test.for(answers.filter(([, { survives }]) => survives === false))(
  '%s is at risk, for the cause of its failure',
  async ([path, { cause }]) => {
    // Only a run knows some causes.
    const causes = allRules()
      .map(({ id }) => id)
      .filter((id) => id === cause)
    expect(await survey(path)).toMatchObject([
      // Valkey's risk is medium, because clients can avoid it.
      {
        result: 'at-risk',
        [path.startsWith('manifests/valkey') ? 'all' : 'high']: expect.arrayContaining(causes),
      },
    ])
  },
)

const survivors = answers.filter(([, { survives }]) => survives).map(([path]) => path)
const mended = globSync('manifests/verdicts/*-fixed', { cwd: INSTALL_ROOT })

test.for([...new Set([...survivors, ...mended])])('%s has no high risk', async (path) => {
  expect(await survey(path)).toMatchObject([{ high: [] }])
})
