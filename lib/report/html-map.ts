import type { MappedPod, MappedZone, ZoneMap } from '../base/model/zone-map.ts'
import { firstFew } from '../base/std/list-of.ts'
import { momentsOf, podText } from './map-table.ts'
import { html, type Markup } from './markup.ts'

/** A larger zone shows only the nodes that have pods or are down. */
const FEW_NODES = 2
const MOST_PODS = 8

const SIGNS = { primary: '★', voter: '●', proxy: '⇄', operator: '⚙' } as const

/** The zones side by side, with their nodes and pods: a row before the fault, and one during it. */
export function mapMarkup(map: ZoneMap | undefined): Markup | undefined {
  if (!map) return undefined
  const moments = momentsOf(map)
  const roles = new Set<string>(
    moments.flatMap(([, zones]) =>
      zones.flatMap(({ nodes }) => nodes.flatMap(({ pods }) => pods.flatMap((pod) => pod.roles))),
    ),
  )
  const key = Object.entries(SIGNS).flatMap(([role, sign]) =>
    roles.has(role) ? `${sign} ${role}` : [],
  )
  return html`<figure class="map">
    ${moments.map(
      ([name, zones], at) =>
        html`<small
            >${name}<span
              >${at === 0 ? key.join(' · ') : pendingText(map.atWorst ?? map)}</span
            ></small
          >
          <div class="zones">${zones.map(zoneMarkup)}</div>`,
    )}
  </figure>`
}

function pendingText({ pending }: Pick<ZoneMap, 'pending'>): string {
  return pending.length === 0 ? '' : `waiting for a node: ${firstFew(pending, MOST_PODS)}`
}

function zoneMarkup({ zone, isLost, nodes }: MappedZone): Markup {
  const shown = nodes.filter(
    ({ pods, isDown }) => nodes.length <= FEW_NODES || pods.length > 0 || isDown,
  )
  const left = nodes.length - shown.length
  return html`<div class="${isLost ? 'lost' : ''}">
    <b>${zone}${isLost && ': lost'}</b>
    ${shown.map(
      ({ name, isDown, pods }) =>
        html`<div class="node ${isDown && 'down'}" title="${name}">
          <small>${name.split('.')[0]}${isDown && !isLost ? ': not Ready' : ''}</small>
          ${pods.slice(0, MOST_PODS).map(podMarkup)}
          ${pods.length > MOST_PODS ? html`<small>and ${pods.length - MOST_PODS} more</small>` : undefined}
        </div>`,
    )}
    ${left === 0 ? undefined : html`<small>${left} without pods</small>`}
  </div>`
}

function podMarkup(pod: MappedPod): Markup {
  const { name, roles, isDown } = pod
  return html`<span class="pod ${roles.join(' ')} ${isDown && 'down'}" title="${podText(pod)}"
    >${roles.map((role) => SIGNS[role]).join('')} ${name}</span
  >`
}
