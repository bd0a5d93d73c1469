import { shapeText } from '../discovery/lab-shape/describe.ts'
import { refuseAboveBudget, usd } from '../runner/plan/cost/budget.ts'
import type { CostItem } from '../runner/plan/cost/estimate.ts'
import { loadPrices } from '../runner/plan/cost/prices.ts'
import { FUTURE_RUN_ID, type PlannedCall } from '../runner/plan/planned-calls.ts'
import { printAnswers } from './answer-at-once.ts'
import { chartAdvice, type ChartFlags } from './chart-advice.ts'
import { needsInWords } from './list.ts'
import { defaultOut } from './options.ts'
import { type PlanFlags, readRequest } from './read-request.ts'
import { describePlan, type Plan } from '../runner/plan/describe-plan.ts'
import { planRun } from '../runner/plan/plan-run.ts'
import { existingText } from '../runner/plan/existing.ts'
import type { PlannedObject } from '../runner/plan/objects.ts'
import { cleanLine, formatDuration } from '../base/std/text.ts'
import { riskText } from './risk-text.ts'
import { cacheRunningLab } from '../cluster/targets/running-lab.ts'
import { TRIAL_KINDS, trialKindOf } from '../base/model/trial-kinds.ts'
import { awaitsFirstNode } from '../cluster/targets/growth.ts'

/** Carries out `zonefall plan`. */
export async function showPlan(filters: string[], flags: Omit<PlanFlags, 'out'>): Promise<void> {
  cacheRunningLab()
  const prices = await loadPrices(flags.prices)
  const asked = await readRequest(filters, { ...flags, out: defaultOut() })
  if ('evident' in asked) return printAnswers(asked.evident, flags)
  const plan = await describePlan(await planRun(asked.known, asked.request), prices)
  const json = { version: 1, ...plan }
  console.log(flags.json ? JSON.stringify(json, null, 2) : planText(plan, flags))
  if (plan.refusals.length > 0) process.exitCode = 3
  if (flags.budgetUsd !== undefined) refuseAboveBudget(plan, flags.budgetUsd)
}

type TextFlags = Pick<PlanFlags, 'quick' | 'partition' | 'hold' | 'timeLimit' | 'verbose'>

/** A plan for a person to read. */
export function planText(plan: Plan, flags: ChartFlags & TextFlags = {}): string {
  // Nobody has to approve what a run does to a lab.
  const isBrief = plan.target === 'lab' && !flags.verbose
  return [
    ...obstaclesText(plan),
    ...(plan.unseenSchemas ?? []).map(cleanLine),
    ...whereText(plan),
    ...plan.notes,
    '',
    ...existingText(plan.existing),
    ...plan.scenarios.flatMap(({ id, title, options, skippedBecause }) => [
      ...(isBrief && options.eachZone
        ? [`${id}  ${title}`]
        : [
            id,
            `  ${title}`,
            ...[needsInWords(options.needs ?? {})]
              .filter(Boolean)
              .map((needed) => `  needs ${needed}`),
          ]),
      ...(skippedBecause === null ? [] : [`  would be skipped: ${skippedBecause}`]),
    ]),
    '',
    ...zoneTestText(plan, flags),
    ...risksText(plan, flags, isBrief),
    ...imagesText(plan),
    ...(plan.creates.length > 0
      ? ['Created for each scenario file, and deleted when it ends:']
      : []),
    ...plan.creates.map((object) => `  ${objectText(object)}`),
    ...(plan.creates.some(({ name }) => name.includes(`-${FUTURE_RUN_ID.slice(-4)}`))
      ? [`  (${FUTURE_RUN_ID.slice(-4)} stands for the end of the run's id)`]
      : []),
    ...(plan.unjudged.length > 0
      ? [
          `  Not checked against the cluster, because this user may not create them: ${plan.unjudged.join(', ')}`,
        ]
      : []),
    '',
    ...faultsText(plan),
    ...(!isBrief && plan.calls.some(({ call }) => call === 'SuspendProcesses')
      ? [
          'While instances are stopped, their Auto Scaling groups add and replace no nodes in any zone.',
        ]
      : []),
    '',
    ...legacyText(plan),
    ...(isBrief
      ? ['--verbose prints every API call, and the fixes of low risks.']
      : [
          'A run may make these calls that change something, and no others:',
          ...callsText(plan),
          '',
        ]),
    ...timeAndCost(plan, flags),
  ].join('\n')
}

/** What would stop the run, keep it waiting, or leave a part of it out. */
function obstaclesText({ refusals, withoutNode, scenarios, target }: Plan): string[] {
  const skipped = Map.groupBy(target === 'lab' ? [] : scenarios, (one) => one.skippedBecause)
  const sections = {
    'A run would be refused:': refusals.flatMap(({ text, todo }) => [text, `  ${todo}`]),
    'Would wait for a node or a quota at the moment:': withoutNode,
    'Would be skipped:': [...skipped].flatMap(([why, some]) =>
      why === null ? [] : `${some.map(({ id }) => id).join(', ')}: ${why}`,
    ),
  }
  return Object.entries(sections).flatMap(([heading, lines]) =>
    lines.length === 0 ? [] : [heading, ...lines.map((line) => `  ${line}`), ''],
  )
}

/** With Kubernetes' usual timers, and with the time that its trial needs to decide. */
const LONG_OUTAGE_MS = 405_000

function zoneTestText(
  { scenarios, existing, outageLimitMs = Infinity }: Plan,
  { quick, partition, hold }: TextFlags,
): string[] {
  const trials = scenarios.filter(
    ({ options, skippedBecause }) => options.eachZone && skippedBecause === null,
  )
  if (trials.length === 0) return []
  const kinds = trials
    .map((info) => trialKindOf(info))
    .map((kind) =>
      partition && kind === TRIAL_KINDS.partition ? TRIAL_KINDS.extraPartition : kind,
    )
  return [
    `The test of each zone deploys ${existing.length > 0 ? 'no database' : 'the database once'}, and keeps clients reading and writing.`,
    ...Object.values(TRIAL_KINDS)
      .filter((kind) => kinds.includes(kind))
      .map(({ planned }) => `  ${planned}`),
    '  If the database has a primary, it tries to move that into each zone before it takes the zone.',
    quick
      ? "  With --quick, no outage waits for Kubernetes' evictions. A zone that was cut off gets no outage, unless a risk calls for one."
      : outageLimitMs < LONG_OUTAGE_MS
        ? "  As with --quick, no outage lasts past Kubernetes' evictions where the limit above applies."
        : "  One outage lasts past Kubernetes' evictions, about six minutes, unless run gets --quick.",
    ...(hold
      ? [`  Each fault of these trials lasts at least the ${formatDuration(hold)} of --hold.`]
      : []),
    '  It stops at the first failure, unless run gets --keep-going.',
    '',
  ]
}

function risksText(
  { risks, existing }: Plan,
  { surveyCommands }: ChartFlags,
  isBrief: boolean,
): string[] {
  return risks.length === 0
    ? []
    : [
        `Risks that the ${existing.length > 0 ? 'objects' : 'manifests'} show:`,
        ...risks.flatMap((risk) => riskText(risk, risk.setup, !isBrief || risk.severity !== 'low')),
        ...chartAdvice(surveyCommands),
        '',
      ]
}

const IMAGE_SOURCES = { loaded: 'was pulled or loaded before', pulled: 'must be pulled' } as const

function imagesText({ images }: Plan): string[] {
  const lines = images.map((image) =>
    image.source === 'replaced'
      ? `  ${image.name} is replaced by the lab's own: ${image.standsBehind}`
      : `  ${cleanLine(image.name)} ${IMAGE_SOURCES[image.source]}${image.fallback ? `. If that fails, ${image.isOther ? 'the verdict is unknown, because ' : ''}the lab uses its own: ${image.fallback}` : ''}`,
  )
  return lines.length === 0 ? [] : ['Images:', ...lines, '']
}

function whereText({ target, context, namespace, tier, zones, lab }: Plan): string[] {
  const what = `namespace ${namespace}; tier ${tier}.`
  if (zones === null) {
    return [
      `Target: the lab, which is booted for the run; ${what}`,
      ...(lab ? shapeText(lab) : []).map((line) => `  ${line}`),
    ]
  }
  const where = target === 'lab' ? 'the lab that is up' : `context ${context}`
  return [
    `Target: ${where}; ${what}`,
    ...zones.map(
      ({ name, nodes }) => `  zone ${name}: ${nodes.map((node) => node.name).join(', ')}`,
    ),
  ]
}

function objectText({ kind, name, zone, why, note }: PlannedObject): string {
  if (note !== undefined) return `${kind} ${name}. ${note}`
  if (zone !== undefined) return `${kind} ${name}, its volume in ${zone}`
  return `${kind} ${name}${why === undefined ? '' : `, its volume's zone unknown: ${why}`}`
}

function faultsText({ faults }: Plan): string[] {
  if (faults.length === 0) return ['No faults.']
  return faults.flatMap(({ fault, text, hits, namespaces, consent }) => [
    `Fault ${fault}: ${text}`,
    ...hits.map(({ kind, name, zone, instance, note }) => {
      const about = [zone && `zone ${zone}`, instance, note].filter(Boolean)
      return `  ${kind} ${name}${about.length === 0 ? '' : ` (${about.join('; ')})`}`
    }),
    ...(namespaces.length === 0
      ? []
      : [`  Namespaces with pods on these nodes: ${namespaces.join(', ')}`]),
    ...(consent ? [`  A consent allows it with customFaults: ${consent.join(', ')}`] : []),
  ])
}

function legacyText({ legacyRing }: Plan): string[] {
  if (legacyRing === null) return []
  const { instances, onInstance, restart } = legacyRing
  return [
    `Legacy ring ${instances.join(', ')}: rows are written to it, its databases are drained, and restarted at the end,`,
    `  each by "${onInstance}" and "${restart}"`,
    '',
  ]
}

const APIS: Readonly<Record<PlannedCall['api'], string>> = {
  kubernetes: 'Kubernetes',
  ec2: 'EC2',
  autoscaling: 'Auto Scaling',
  scheduler: 'EventBridge Scheduler',
  fis: 'AWS FIS',
  'arc-zonal-shift': 'ARC',
  lab: 'the lab',
}

function callsText({ calls }: Plan): string[] {
  return Object.entries(APIS).flatMap(([api, name]) => {
    const ofApi = calls.filter((call) => call.api === api)
    if (ofApi.length === 0) return []
    return [
      `  ${name}`,
      ...ofApi.map(({ call, targets, because }) =>
        [`    ${call}:`, ...targets, `(${because.join(', ')})`].join(' '),
      ),
    ]
  })
}

const LIMITS_OF_HOLD = [
  '  That is if --hold applies to each scenario. It prolongs only the faults that a body leaves for underLoad to heal,',
  '  and no deletion, kill, reboot or termination. A result says if it had no effect.',
]

function timeAndCost(plan: Plan, { timeLimit = Infinity, hold }: TextFlags): string[] {
  const { scenarios, typicalSeconds, withoutTypicalSeconds } = plan
  const others = withoutTypicalSeconds === 1 ? '1 scenario' : `${withoutTypicalSeconds} scenarios`
  const unknown = withoutTypicalSeconds > 0 ? `, plus ${others} of unknown duration` : ''
  const skipped = scenarios.filter(({ skippedBecause }) => skippedBecause !== null).length
  // Only a run shows what a body does with its faults.
  const mayIgnoreHold =
    hold !== undefined &&
    scenarios.some(
      ({ options, skippedBecause }) =>
        !options.eachZone && options.faults?.length && skippedBecause === null,
    )
  return [
    `${scenarios.length} ${scenarios.length === 1 ? 'scenario' : 'scenarios'}${skipped > 0 ? `, ${skipped} of them skipped` : ''}; ` +
      (withoutTypicalSeconds > 0 && withoutTypicalSeconds === scenarios.length - skipped
        ? 'the duration is unknown.'
        : `${mayIgnoreHold ? 'up to' : 'about'} ${Math.ceil(typicalSeconds / 60)} min on the lab${unknown}.`),
    ...(mayIgnoreHold ? LIMITS_OF_HOLD : []),
    ...(timeLimit < typicalSeconds * 1000
      ? [
          `The time limit of ${formatDuration(timeLimit)} would stop the run early. Raise it, or go on with run --resume.`,
        ]
      : []),
    ...costText(plan),
  ]
}

function costText({ cost, costUsd, creates, zones }: Plan): string[] {
  if (costUsd === 0) return ['Cost: nothing.']
  if (cost === null) {
    const claims = creates.filter(({ kind }) => kind === 'PersistentVolumeClaim').length
    const nodes = zones?.some((zone) => awaitsFirstNode(zone))
      ? ', and the nodes that Karpenter chooses'
      : '; the nodes are not EC2 instances'
    return [`Cost: ${claims} volumes for that time${nodes}.`]
  }
  const { added, meanwhile, addedUsd, totalUsd, hours, unpriced, asOf, source, region } = cost
  const lines = (items: readonly CostItem[]): string[] =>
    items.map((item) => `    ${usd(item.usd).padStart(9)}  ${item.text}`)
  return [
    `Cost: about ${usd(totalUsd)} for ${hours.toFixed(1)} h, the time it may take on AWS; ${usd(addedUsd)} of it for the run itself:`,
    ...lines(added),
    '  and the cluster meanwhile:',
    ...lines(meanwhile),
    ...(unpriced.length === 0
      ? []
      : [
          `  Not included, because the price is unknown: ${unpriced.join(', ')}; set it with --prices FILE.`,
        ]),
    `  Prices of ${region}, ${asOf}: ${source}`,
  ]
}
