import { factsOf } from '../../discovery/existing/describe.ts'
import { podsIn } from '../../discovery/existing/candidates.ts'
import type { Discovery } from '../../discovery/existing/find-existing.ts'
import { isPodReady } from '../../cluster/kube/pod-state.ts'
import { PreflightError } from '../../base/model/errors.ts'
import type { ExistingDatabase } from '../../base/model/existing-database.ts'
import { chooseTarget, type TargetOptions } from '../../runner/project/choose-target.ts'
import { lookAtTarget } from '../../runner/preflight/look-at-target.ts'
import { inspectLab } from '../../runner/preflight/preflight.ts'
import { stateOfNote } from './safety.ts'
import type { Finding } from './finding.ts'
import { discover, type ExistingFlags, existingSetups } from '../../runner/plan/discover.ts'

/** Looks for the database of `--existing`, or else for those of the config file. */
export async function checkExisting(
  flags: TargetOptions & ExistingFlags,
): Promise<{ findings: Finding[]; existing: ExistingDatabase[] }> {
  const findings: Finding[] = []
  const existing: ExistingDatabase[] = []
  const configured = flags.target === 'lab' ? [] : existingSetups(flags.settings)
  for (const asked of flags.existing === undefined ? configured : [flags.existing]) {
    try {
      const discovery = await discover(asked, flags)
      existing.push(discovery.found)
      findings.push(...findingsOf(discovery))
      // On other targets this is one of the checks of safety, which come after the consent.
      if (flags.target === 'lab') findings.push(...(await safetyOnLab(flags, discovery.found)))
    } catch (error) {
      if (!(error instanceof PreflightError)) throw error
      const { message: text, hint: todo } = error
      findings.push({
        check: 'database',
        state: 'problem',
        text,
        ...(todo !== undefined && { todo }),
      })
    }
  }
  return { findings, existing }
}

function findingsOf(discovery: Discovery): Finding[] {
  const { name, workload } = discovery.found
  const ready = podsIn(discovery.candidate.servers).filter((pod) => isPodReady(pod)).length
  const text = `${name}, ${ready} of ${workload.replicas} servers are Ready`
  return [
    ready === workload.replicas
      ? { check: 'database', state: 'ok', text }
      : { check: 'database', state: 'problem', text, todo: 'A run needs a healthy database.' },
    // Nothing has connected yet, so these are facts and not results.
    ...factsOf(discovery).map(([check, fact]): Finding => ({ check, state: 'note', text: fact })),
  ]
}

async function safetyOnLab(flags: TargetOptions, found: ExistingDatabase): Promise<Finding[]> {
  const lab = await lookAtTarget(await chooseTarget(flags))
  if (!lab) return []
  const { refusals, notes } = await inspectLab(lab, [found], ['zone-outage', 'zone-partition'])
  return [
    ...notes.map((text): Finding => ({ check: 'safety', state: stateOfNote(text), text })),
    ...refusals.map(({ check, text, todo }): Finding => ({ check, state: 'problem', text, todo })),
  ]
}
