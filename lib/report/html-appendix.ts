import type { RunSummary } from '../base/model/summary.ts'
import { html, type Markup } from './markup.ts'

/** The zones and nodes of the target, its images, and how it differs from EKS. */
export function targetFacts({ target, usedImages = target.images }: RunSummary): Markup {
  return html`<section>
    <h2>Where it ran</h2>
    <table class="stack">
      ${target.zones.map(
        (zone) =>
          html`<tr>
            <th>${zone.name}</th>
            <td>
              ${zone.nodes.map(
                (node) =>
                  html`<div>${node.name} <span class="soft">${node.instanceId}</span></div>`,
              )}
            </td>
          </tr>`,
      )}
      <tr>
        <th>Namespace</th>
        <td>${target.namespace}</td>
      </tr>
      <tr>
        <th>Can do</th>
        <td>${target.capabilities.join(', ')}</td>
      </tr>
    </table>
    ${
      usedImages.length === 0
        ? undefined
        : html`<h2>What stands behind each image name</h2>
            <table class="stack">
              ${usedImages.map(
                (image) =>
                  html`<tr>
                    <th><code>${image.name}</code></th>
                    <td>${image.standsBehind}</td>
                  </tr>`,
              )}
            </table>`
    }
    ${
      target.differences.length === 0
        ? undefined
        : html`<h2>Where this target differs from EKS</h2>
            <ul>
              ${target.differences.map((difference) => html`<li>${difference}</li>`)}
            </ul>`
    }
  </section>`
}

/** Links to the files beside the page. */
export function files(summary: RunSummary): Markup {
  const isMerged = summary.parts?.every(({ runId }) => runId !== summary.runId)
  const names = [
    'junit.xml',
    'summary.md',
    'report.json',
    ...(isMerged ? [] : [summary.timelineFile, summary.journalFile]),
  ]
  return html`<section>
    <h2>Files of the run</h2>
    ${linkList(names)}
    ${
      summary.logFiles.length === 0
        ? undefined
        : html`<details>
            <summary>Logs (${summary.logFiles.length})</summary>
            ${linkList(summary.logFiles)}
          </details>`
    }
  </section>`
}

function linkList(names: readonly string[]): Markup {
  return html`<ul>
    ${names.map((name) => html`<li><a href="${encodeURI(`./${name}`)}">${name}</a></li>`)}
  </ul>`
}
