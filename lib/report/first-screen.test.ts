import { mkdtempDisposable, writeFile } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { expect, test } from 'vitest'
import { ASYNC, summaryOf, tried } from '../../test/benches/zone-trials.ts'
import type { ZoneTrial } from '../base/model/zone-trial.ts'
import { needsTool } from '../base/std/testing/needs-tool.ts'
import { toHtml } from './html.ts'
import { overviews } from './overview.ts'
import { openTab } from './testing/chromium.ts'
import { MARKUP, redResult, redSummary, redTimeline } from './testing/red-night.ts'

/** The run's answer after one trial, whose fault is that of the red night. */
function answered(trial: Partial<ZoneTrial>) {
  const { numbers = [], repeat = '' } = redResult
  const reason = trial.problems?.[0] ?? ''
  return summaryOf([{ ...tried('outage-1', 'us-east-1a', trial), reason, numbers, repeat }])
}

const QUESTIONS = overviews(redSummary)[0]!.answers.map(({ question }) => question)
const REPEAT = '--seed 4242'
const majority = {
  id: 'majority-in-one-zone',
  reason: `Two of three voters are in us-east-1a. ${MARKUP}`,
  fix: 'Spread them.',
}
const PAGES = {
  'a run that passed': [
    {
      ...redSummary,
      exitCode: 0,
      verdictText: '1 scenario passed',
      results: [{ ...redResult, outcome: 'pass' }],
    },
    ['1 scenario passed', 'with us-east-1a without power'],
  ],
  "a user's scenario": [
    redSummary,
    ['With us-east-1a without power, writes stopped', 'limit: 10.0 s', 'Add a failover', REPEAT],
  ],
  'lost writes': [
    answered({
      survived: false,
      problems: ['7 of 1,000 acknowledged writes were lost.'],
      causes: [ASYNC],
    }),
    ['Outage of us-east-1a: 7 of 1,000', 'wait for no standby', 'synchronous:', REPEAT],
  ],
  'a lost majority': [
    answered({ survived: false, problems: ['Writes stopped.'], causes: [majority] }),
    ['Outage of us-east-1a: Writes stopped', 'Two of three voters', 'Spread them', REPEAT],
  ],
  'an unknown': [
    answered({ survived: null, problems: ['A client was lost.'] }),
    ['could not find out', 'Outage of us-east-1a: A client was lost', REPEAT],
  ],
} as const

/** The texts that are wholly on the first screen, and whether the figures are. */
const LOOK = `(() => {
  const isSeen = (box) => box !== undefined && box.height > 0 && box.bottom <= innerHeight
  const texts = []
  const walker = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT)
  while (walker.nextNode()) {
    const range = new Range()
    range.selectNode(walker.currentNode)
    if (walker.currentNode.parentElement.checkVisibility() && isSeen(range.getBoundingClientRect())) texts.push(walker.currentNode.data)
  }
  const repeat = document.querySelector('.repeat')
  if (repeat) getSelection().selectAllChildren(repeat)
  return {
    copied: String(getSelection()),
    text: texts.join(''),
    figures: ['.picture', '.map'].filter((name) => isSeen(document.querySelector(name)?.getBoundingClientRect())),
    scrollsSideways: document.documentElement.scrollWidth > innerWidth,
    markup: document.querySelectorAll('#mine').length,
  }
})()`

test.runIf(needsTool('chromium'))(
  'in Chromium, the first screen says what was broken, what happened and what to do',
  { timeout: 120_000 },
  async () => {
    await using folder = await mkdtempDisposable(join(tmpdir(), 'zonefall-screen-'))
    await using tab = await openTab('chromium', join(folder.path, 'profile'))
    for (const [name, [summary, parts]] of Object.entries(PAGES)) {
      const file = join(folder.path, `${name}.html`)
      await writeFile(file, toHtml(summary, redTimeline))
      await tab.load(pathToFileURL(file).href)
      for (const [width, height] of [
        [1280, 800],
        [390, 844],
      ]) {
        await tab.send('Emulation.setDeviceMetricsOverride', {
          width,
          height,
          deviceScaleFactor: 1,
          mobile: false,
        })
        const look = Object(await tab.evaluate(LOOK))
        const missing = [...QUESTIONS, ...parts].filter((part) => !look.text.includes(part))
        expect({ name, width, missing, ...look }).toMatchObject({
          name,
          width,
          missing: [],
          scrollsSideways: false,
          markup: 0,
          copied: parts.some((part) => part === REPEAT) ? redResult.repeat : '',
          ...(width === 1280 && { figures: ['.picture', '.map'] }),
        })
      }
    }
  },
)
