import type { ApplicationRequests } from '../../model/application.ts'
import { AvailabilityError, DataLossError } from '../../model/errors.ts'
import type { Cause } from '../../model/risk.ts'
import type { ApplicationTrial, ZoneTrial } from '../../model/zone-trial.ts'
import { inApplication } from '../../report/outage-text.ts'
import {
  APPLICATION_DOES_NOT_RECOVER,
  APPLICATION_IN_ONE_ZONE,
  APPLICATION_LOSES_WRITES,
} from '../../rules/application-rules.ts'
import { causeOf } from '../../rules/findings.ts'
import { listOf } from '../../std/list-of.ts'
import type { concludeAll, Findings } from '../checks.ts'
import { judgeTrial, type TrialVerdict } from './judge-trial.ts'
import type { TrialCourse, TrialPlan } from './run-trial.ts'
import type { WatchedClients } from './steady-service.ts'

/** The application's part in a trial. Its history has the same clock as the database's. */
export interface ApplicationSite extends WatchedClients {
  readonly requests: ApplicationRequests
  /** Its Ready pods before the fault. One on a node that the run may not touch has no zone. */
  readonly pods: readonly { readonly pod: string; readonly zone: string | undefined }[]
  clientsAtEnd(): { readonly clockUncertaintyNs: number; readonly lostZones: readonly string[] }
}

/** The verdict on a trial with an application. */
export interface JointVerdict {
  /** Replaces these fields of the database's row. */
  readonly row: Pick<ZoneTrial, 'survived' | 'problems'> & {
    readonly application: ApplicationTrial
  }
  /** Absent if the clients only read. */
  readonly data?: Findings
  readonly service: Findings
  readonly causes: readonly Cause[]
  readonly conditions: readonly string[]
}

/** Judges the application by the same conditions as the database. A trial needs both to survive. */
export function judgeApplication(
  site: ApplicationSite,
  { plan, course }: { readonly plan: TrialPlan; readonly course: TrialCourse },
  database: TrialVerdict,
): JointVerdict {
  const { requests, onlyReads } = site
  const end = course.error === undefined ? site.clientsAtEnd() : undefined
  const own = judgeTrial({
    // Only the database's clients see which server answers, and what its servers say.
    plan: { ...plan, hasOneWriter: false },
    course: { ...course, unavailable: [], diagnoses: [] },
    history: site.history(),
    onlyReads,
    clockUncertaintyNs: end?.clockUncertaintyNs ?? Infinity,
    doubts: [
      ...(end?.lostZones ?? []).map((zone) => `Our client in ${zone} did not come back.`),
      ...sparedDoubts(site),
    ],
  })
  const { survived, problems, reads, writes, loss } = own.row
  const both = [database.row, { survived, problems: problems.map(inApplication) }]
  const failed = both.filter((one) => one.survived === false)
  const open = failed.length > 0 ? failed : both.filter((one) => one.survived === null)
  return {
    row: {
      survived: failed.length > 0 ? false : open.length > 0 ? null : true,
      problems: open.flatMap((one) => one.problems),
      application: {
        url: requests.url,
        survived,
        databaseSurvived: database.row.survived,
        ...(reads && { reads }),
        ...(!onlyReads && { writes, loss }),
      },
    },
    ...(!onlyReads && { data: findingsOf(own.data) }),
    service: findingsOf(own.service),
    causes: causesOf(site, plan, own, database),
    conditions: [
      requests.write === undefined
        ? `Other clients called ${requests.url} with ${requests.read}. Without the setting write, the application's writes were not tested.`
        : `Other clients called ${requests.url} with ${requests.write} and ${requests.read}.`,
    ],
  }
}

/** The application's checks, for `concludeAll`; none without an application. */
export function applicationChecks(
  verdict: JointVerdict | undefined,
  hint: Pick<Findings, 'hint'>,
): Parameters<typeof concludeAll>[1] {
  if (!verdict) return []
  const { data, service } = verdict
  const served = ['the application answers', AvailabilityError, { ...service, ...hint }] as const
  if (!data) return [served]
  return [['the application keeps its writes', DataLossError, { ...data, ...hint }], served]
}

/** An application would seem to survive the loss of a zone in which no fault reaches its pods. */
function sparedDoubts({ pods }: ApplicationSite): string[] {
  const spared = pods.filter(({ zone }) => zone === undefined).map(({ pod }) => pod)
  if (spared.length === 0) return []
  return [`No fault can reach ${listOf(spared)}, because the run may not touch those nodes.`]
}

/** It has no `data`, because reports take the first counts that they find for the database's. */
function findingsOf({ wrong, unknown = [], summary }: Findings): Findings {
  return {
    wrong: wrong.map(inApplication),
    unknown: unknown.map(inApplication),
    summary: inApplication(summary),
  }
}

/** If the database has the same problem, its own causes explain it. */
function causesOf(
  { pods, requests: { url } }: ApplicationSite,
  { zone }: TrialPlan,
  own: TrialVerdict,
  database: TrialVerdict,
): Cause[] {
  const causes: Cause[] = []
  if (own.data.wrong.length > 0 && database.data.wrong.length === 0) {
    causes.push(
      causeOf(APPLICATION_LOSES_WRITES, {
        reason: `The writes through ${url} went wrong, although those straight to the database did not.`,
        fix: 'Answer a write only after its commit, with the settings of the database’s own clients. Make a repeated write harmless, and read from the primary.',
      }),
    )
  }
  if (own.service.wrong.length === 0) return causes
  if (pods.every((pod) => pod.zone === zone)) {
    causes.push(
      causeOf(APPLICATION_IN_ONE_ZONE, {
        reason: `All pods of ${url} were in ${zone}.`,
        fix: 'Run at least two pods, and spread them with topologySpreadConstraints on topology.kubernetes.io/zone.',
      }),
    )
  } else if (database.wasServedInDark && database.service.wrong.length === 0) {
    causes.push(
      causeOf(APPLICATION_DOES_NOT_RECOVER, {
        reason: `The database served its own clients in time, but ${url} did not. Often a pool waits on connections to a lost server, which never closes them.`,
        fix: 'Set time limits for connecting and for each query in the client library, and drop a connection after an error. Then check the application’s probes, and what else it needs.',
      }),
    )
  }
  return causes
}
