import { join } from 'node:path'
import { readTimeline } from '../../lib/report/records.ts'
import { pollOrLast } from '../../lib/base/std/poll.ts'
import type { FaultName } from '../../lib/base/model/scenario.ts'
import { fileStem } from '../../lib/runner/project/collect.ts'
import { filesBeside } from '../../lib/base/model/stage.ts'
import { RUN_FILES } from '../../lib/runner/run/run.ts'
import { deletionOf } from '../../lib/cluster/kube/changes.ts'
import type { ScenarioControl } from '../../lib/runner/worker/conduct.ts'
import { configMap, demo } from './demo.ts'

/** Each scenario emits this event with its process id, as soon as its deployment exists. */
export const STANDS = 'test.stands'

/**
 * Declares a file with one scenario. It creates an object whose name is the same in every file.
 * Then it waits until as many files as may run in parallel have done the same. If they don't run in
 * parallel, none of them ends.
 */
export function holdsItsDeployment(faults: readonly FaultName[]): void {
  demo('it holds what it deployed', { tags: ['beside'], faults }, async (control) => {
    const { run, info } = control
    const { file } = info
    await configMap(control, 'deployed', 'file')
    await podWithVolume(control)
    run.timeline.emit({ kind: STANDS, text: fileStem(file), data: { pid: process.pid } })
    const others = filesBeside(run.stages, file).map((beside) => fileStem(beside.file))
    const missing = await pollOrLast(
      { what: 'the others', budget: 'stateVisible', intervalMs: 50 },
      () => {
        const standing = readTimeline(join(run.dir, RUN_FILES.timeline)).flatMap((event) =>
          event.kind === STANDS ? (event.text ?? '') : [],
        )
        return others.filter((other) => !standing.includes(other))
      },
      (left) => left.length === 0,
    )
    control.evidence({
      check: 'runs beside',
      verdict: missing.length === 0 ? 'true' : 'false',
      summary: missing.length === 0 ? `all of ${others.join(', ')}` : `not ${missing.join(', ')}`,
    })
  })
}

/**
 * Creates a pod whose name is the same in every namespace, and a volume for a claim there. The pod
 * never runs, and the volume stays empty.
 */
async function podWithVolume({ run }: ScenarioControl): Promise<void> {
  const { namespace } = run.target
  const { core } = run.cluster
  await run.journal.change(
    { action: 'create pod db-0', undo: deletionOf('Pod', namespace, 'db-0') },
    () =>
      core.createNamespacedPod({
        namespace,
        body: { metadata: { name: 'db-0' }, spec: { containers: [{ name: 'c', image: 'none' }] } },
      }),
  )
  const name = `pv-of-${namespace}`
  await run.journal.change(
    {
      action: `create volume ${name}`,
      undo: {
        kind: 'delete-object',
        apiVersion: 'v1',
        objectKind: 'PersistentVolume',
        name,
        awaitGone: true,
      },
    },
    () =>
      core.createPersistentVolume({
        body: {
          metadata: { name },
          spec: {
            capacity: { storage: '1Gi' },
            accessModes: ['ReadWriteOnce'],
            claimRef: { namespace, name: 'data-db-0' },
            hostPath: { path: '/x' },
          },
        },
      }),
  )
}

/** Declares a file with one scenario that creates the same object and never ends. */
export function hangsWithItsDeployment(): void {
  demo('it never ends', { tags: ['hangs'] }, async (control) => {
    await configMap(control, 'deployed', 'file')
    const text = fileStem(control.info.file)
    control.run.timeline.emit({ kind: STANDS, text, data: { pid: process.pid } })
    await new Promise(() => {
      // A promise alone would not keep the worker alive.
      setInterval(() => undefined, 1000)
    })
  })
}
