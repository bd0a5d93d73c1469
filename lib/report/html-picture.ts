import type {
  FaultNumbers,
  FaultPicture,
  InjectedFault,
  Lane,
  LaneState,
  ZoneService,
} from '../base/model/fault-numbers.ts'
import { downtimeNote, hadDowntime, shareText } from './fault-numbers.ts'
import { isWhole } from './fault-picture.ts'
import { stateText } from './injected-faults.ts'
import { html, type Markup } from './markup.ts'
import { formatDuration } from '../base/std/text.ts'

/** The number of times on the axis that fit on a phone. */
const MAX_TICKS = 5
const STEPS_S = [1, 2, 5, 10, 20, 30, 60, 120, 300, 600, 1200, 1800, 3600, 7200, 21_600, 86_400]

const WORDS: Readonly<Record<LaneState, string>> = {
  ready: 'healthy',
  broken: 'has the fault',
  'not-ready': 'not ready',
  ending: 'ending',
  gone: 'gone',
  pending: 'waits for a node',
  starting: 'starting',
  absent: 'not created yet',
}

/** A volume that is detached is not gone. */
const VOLUME_WORDS: Partial<typeof WORDS> = {
  ending: 'being detached',
  gone: 'detached',
  starting: 'being attached',
}

/** States that are drawn as a line, not as a block. */
const LINES: readonly LaneState[] = ['ready', 'absent']

/** The height of the highest bar in a chart, and of the lowest one for a value above 0; of 100. */
const FULL = 92
const LEAST = 5
/** A block with this share of the axis has room for a word, even on a phone; in percent. */
const ROOMY = 14
/**
 * The width of a bar for unserved requests. It is drawn as stripes, which are visible without
 * colours.
 */
const STRIPE = 0.6

/** The bar's start above the ground, and its height. */
type Bar = readonly [number, number]

/**
 * A fault on one time axis: how well each zone's clients were served, and when zones, nodes, pods
 * and volumes were away. A thin line means that all is well. A block means a problem, and has a
 * word for it. Rows with more details unfold, also by keyboard.
 *
 * @param isBrief leaves out the latency, so that the picture fits on the page's first screen
 */
export function pictureMarkup(
  { picture, zones, application = [], injected = [] }: FaultNumbers,
  { isBrief = false } = {},
): Markup | undefined {
  if (picture === undefined) return undefined
  const { steadyMs, untilMs, lanes, omitted } = picture
  const at = scaleOf(picture)
  const faults = lanes.filter(({ fault }) => fault !== undefined)
  const healedMs = Math.max(0, ...faults.map(({ states }) => states[2]?.atMs ?? untilMs))
  // If there is no such time, its line is drawn outside of the picture.
  const wellAt = steadyMs === undefined ? -100 : at(steadyMs)
  const back = `pods back after ${formatDuration(steadyMs ?? 0)}`
  // This label has its own row, and lies on the side of its mark that has more room.
  const well =
    steadyMs === undefined
      ? html`<b style="right:0%">${endText([...zones, ...application])}</b>`
      : wellAt < 50
        ? html`<b style="left:${wellAt}%">▼ ${back}</b>`
        : html`<b style="right:${100 - wellAt}%">${back} ▼</b>`
  const style = `--broken:${at(0)}%;--healed:${at(healedMs)}%;--well:${wellAt}%`
  return html`<figure class="picture" style="${style}">
    ${row({
      name: keyOf(picture),
      track: html`<b style="left:${at(0)}%">▼ fault</b>`,
      className: 'axis',
    })}
    ${row({ name: '', track: well, className: 'axis' })}
    ${clientRows(picture, zones, picture.application ? 'database' : 'requests', isBrief)}
    ${clientRows({ ...picture, clients: picture.application ?? [] }, application, 'application', isBrief)}
    ${[...Map.groupBy(lanes, ({ zone }) => zone).values()].map((group) => zoneRows(group, picture, injected))}
    ${row({
      name: html`<small>since the fault began</small>`,
      track: html`${ticksOf(untilMs).map(([ms, text]) => html`<i style="left:${at(ms)}%">${text}</i>`)}`,
      className: 'axis',
    })}
    ${omitted === 0 ? undefined : html`<p class="soft">${omitted} more are not shown.</p>`}
  </figure>`
}

function keyOf({ application = [], searches, ...picture }: FaultPicture): Markup | string {
  const clients = [...picture.clients, ...application]
  if (clients.length === 0) return ''
  const hasUnrecorded = clients.some(({ unrecorded }) => unrecorded)
  const hasLate = clients.some(({ late }) => late)
  return html`<small class="key"
    ><b class="wait"></b> served <b class="stripes"></b> not served
    ${hasLate ? html`<span><b class="late"></b> over 1 s, or stale</span>` : undefined}
    ${searches && html`<span><b class="search"></b> search for headroom</span>`}
    ${hasUnrecorded ? html`<span><b class="unrecorded"></b> not measured</span>` : undefined}</small
  >`
}

/** How a fault ended that nobody saw the whole recovery from. A failed scenario doesn't wait for that. */
function endText(zones: readonly ZoneService[]): string {
  const unserved = zones.filter(({ rtoMs }) => rtoMs === undefined)
  if (unserved.some(({ proven }) => !proven)) return 'not all served at the end'
  if (zones.length === 0 || unserved.length > 0) return 'ended before all was back'
  return 'all served at the end'
}

interface Row {
  readonly name: Markup | string
  readonly track: Markup
  readonly note?: string
  readonly className?: string
  /** The details that the row unfolds. */
  readonly more?: Markup
}

function row({ name, track, note = '', className = '', more }: Row): Markup {
  const cells = html`<span>${name}</span><span class="track">${track}</span><small>${note}</small>`
  return more === undefined
    ? html`<div class="lane ${className}">${cells}</div>`
    : html`<details>
        <summary class="lane ${className}">${cells}</summary>
        ${more}
      </details>`
}

/** Converts a time to its place on the axis, in percent. */
function scaleOf({ fromMs, untilMs }: FaultPicture): (ms: number) => number {
  return (ms) => {
    const share = (ms - fromMs) / (untilMs - fromMs)
    return Math.round(Math.min(1, Math.max(0, share)) * 10_000) / 100
  }
}

/** Times for the axis, each with its text. */
function ticksOf(untilMs: number): (readonly [number, string])[] {
  const fits = (seconds: number): boolean => untilMs / 1000 / seconds < MAX_TICKS
  const step = STEPS_S.find(fits) ?? Math.ceil(untilMs / 1000)
  const [unit, seconds] = step % 3600 === 0 ? ['h', 3600] : step % 60 === 0 ? ['min', 60] : ['s', 1]
  return Array.from({ length: Math.ceil(untilMs / 1000 / step) }, (_, index) => {
    const at = index * step
    return [at * 1000, at === 0 ? '0' : `${at / seconds} ${unit}`]
  })
}

/** All zones on the same scales: requests from 0, latency in powers of ten. */
function clientRows(
  picture: FaultPicture,
  zones: readonly ZoneService[],
  what: string,
  isBrief: boolean,
): Markup[] {
  const { clients, bucketMs, searches = [] } = picture
  const at = scaleOf(picture)
  const searched = searches.map(
    ({ fromMs, untilMs }) =>
      html`<i class="search" style="left:${at(fromMs)}%;width:${at(untilMs) - at(fromMs)}%"
        ><span>search for headroom</span></i
      >`,
  )
  const due = clients.flatMap(({ served, unserved }) =>
    served.map((ok, i) => ok + (unserved[i] ?? 0)),
  )
  const most = Math.max(1, ...due)
  const decades = Math.ceil(
    Math.log10(Math.max(10, ...clients.flatMap(({ p99Ms }) => p99Ms.map((ms) => ms ?? 0)))),
  )
  const perSecond = Math.round((most / bucketMs) * 10_000) / 10
  return clients.map(({ zone, served, unserved, late = [], unrecorded = [], p99Ms }) => {
    const height = (count = 0): number => (count / most) * FULL
    const numbers = zones.find((one) => one.zone === zone)
    const failures = unserved.map((count, i) => count - (unrecorded[i] ?? 0))
    const prompt = served.map((count, i) => count - (late[i] ?? 0))
    const failed = failures.map((count, i): Bar => [height(served[i]), height(count)])
    const unknown = unrecorded.map((count, i): Bar => [
      height(served[i]) + height(failures[i]),
      height(count),
    ])
    const slow = p99Ms.map((ms): Bar => [
      0,
      ms === null ? 0 : LEAST + (Math.log10(Math.max(1, ms)) / decades) * (FULL - LEAST),
    ])
    return html`${row({
      name: html`<b>${zone}</b> <small>${what}, up to ${perSecond}/s</small>`,
      track: html`${searched}${chart(served.length, {
        served: bars(prompt.map((count) => [0, height(count)])),
        ...(late.length > 0 && {
          late: bars(late.map((count, i) => [height(prompt[i]), height(count)])),
        }),
        unserved: bars(failed, STRIPE),
        ...(unknown.length > 0 && { unrecorded: bars(unknown) }),
      })}`,
      className: 'requests',
      ...(numbers && {
        note: serviceNote(numbers),
        more: html`<p>${countsText(numbers)}</p>`,
      }),
    })}
    ${
      isBrief
        ? undefined
        : row({
            name: html`<small>latency, 1 ms to ${formatDuration(10 ** decades)}</small>`,
            track: chart(served.length, { slow: bars(slow) }),
            className: 'latency',
            ...(numbers && { note: latencyText(numbers) }),
          })
    }`
  })
}

function chart(width: number, paths: Readonly<Record<string, string>>): Markup {
  return html`<svg viewBox="0 0 ${width} 100" preserveAspectRatio="none" aria-hidden="true">
    ${Object.entries(paths).map(([name, d]) => html`<path class="${name}" d="${d}" />`)}
  </svg>`
}

function bars(all: readonly Bar[], width = 1): string {
  const tenth = (value: number): number => Math.round(value * 10) / 10
  return all
    .map(([from, size], x) =>
      size === 0 ? '' : `M${x} ${tenth(100 - from)}v${tenth(-size)}h${width}v${tenth(size)}z`,
    )
    .join('')
}

function serviceNote(zone: ZoneService): string {
  if (hadDowntime(zone) || zone.proven) return downtimeNote(zone)
  return zone.due === 0 ? 'no requests' : `${shareText(zone)} served, ${downtimeNote(zone)}`
}

function countsText({ ok, due, fail, info, unrecorded = 0 }: ZoneService): string {
  return [
    `${ok} of ${due} requests were served`,
    ...(fail === 0 ? [] : [`${fail} failed`]),
    ...(info === unrecorded ? [] : [`${info - unrecorded} got no answer`]),
    ...(unrecorded === 0 ? [] : [`our client left no record of ${unrecorded}`]),
  ].join(', ')
}

function latencyText({ p99Ms, p99BeforeMs }: ZoneService): string {
  const text = (ms?: number): string => (ms === undefined ? '–' : formatDuration(ms))
  const before = p99BeforeMs === undefined ? '' : `, ${text(p99BeforeMs)} before`
  return `p99 ${text(p99Ms)} until all was back${before}`
}

/** The lanes of a zone; folded away if nothing happened to any. */
function zoneRows(
  lanes: readonly Lane[],
  picture: FaultPicture,
  injected: readonly InjectedFault[],
): Markup {
  const [first, ...others] = lanes
  if (!first || others.length === 0 || !lanes.every(isWhole)) {
    return html`${lanes.map((lane) => row(laneRow(lane, picture, injected)))}`
  }
  return row({
    ...laneRow(first, picture, injected),
    note: `and ${others.length} more: healthy`,
    more: html`${others.map((lane) => row(laneRow(lane, picture, injected)))}`,
  })
}

function laneRow(
  { subject, fault, states }: Lane,
  picture: FaultPicture,
  injected: readonly InjectedFault[],
): Row {
  const at = scaleOf(picture)
  const [kind = ''] = subject.split('/')
  const name = subject.replaceAll(`${kind}/`, '')
  const own = injected.find(({ subjects }) => subjects.join(', ') === subject)
  const label = (state: LaneState): string =>
    state === 'broken' && own ? stateText(own) : wordOf(state)
  const wordOf = (state: LaneState): string =>
    (state === 'broken' ? fault : kind === 'volume' ? VOLUME_WORDS[state] : undefined) ??
    WORDS[state]
  const spans = states.map(({ atMs, state }, index) => {
    const untilMs = states[index + 1]?.atMs ?? picture.untilMs
    return { state, lengthMs: untilMs - atMs, left: at(atMs), width: at(untilMs) - at(atMs) }
  })
  const away = spans.filter(({ state }) => !LINES.includes(state))
  const verb = fault === undefined ? 'away' : 'undone after'
  const awayMs = away.reduce((sum, { lengthMs }) => sum + lengthMs, 0)
  return {
    name:
      kind === 'zone'
        ? html`<small>zone</small> <b>${name}</b>`
        : html`<small>${fault === undefined ? '' : 'fault: '}${kind}</small> ${name}`,
    track: html`${spans.map(
      ({ state, left, width }) =>
        html`<i class="${state}" style="left:${left}%;width:${width}%"
          >${LINES.includes(state) || width < ROOMY ? '' : html`<span>${label(state)}</span>`}</i
        >`,
    )}`,
    className: kind,
    ...(away.length > 0 && {
      note: awayText(
        spans.map(({ state }) => state),
        `${verb} ${formatDuration(awayMs)}`,
        wordOf,
      ),
      more: html`<ul>
        ${states
          .slice(1)
          .map(({ atMs, state }) => html`<li>after ${formatDuration(atMs)}: ${wordOf(state)}</li>`)}
      </ul>`,
    }),
  }
}

/** The note of a lane: its state at the end, that it is new, or else for how long it was away. */
function awayText(
  states: readonly LaneState[],
  length: string,
  wordOf: (state: LaneState) => string,
): string {
  const last = states.at(-1) ?? 'ready'
  if (last === 'broken') return 'lasted to the end'
  if (!LINES.includes(last)) return `${last === 'gone' ? wordOf(last) : 'not back'} at the end`
  return states[0] === 'absent' ? 'new' : length
}
