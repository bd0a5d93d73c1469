import type { Reporter, StepEvent } from './reporter.ts'

/** After this long without a line, the log says what the run is doing. Then half as often. */
const SILENCE_MS = 30_000

/** Leaves the steps out of a log, unless one takes long, or fails outside of a scenario. */
export function briefly(log: Reporter): Reporter {
  const ongoing = new Map<string, StepEvent & { progress?: string }>()
  let silence: NodeJS.Timeout | undefined
  let isZoneTest = false
  const printed = (silenceMs = SILENCE_MS): void => {
    clearTimeout(silence)
    silence = setTimeout(printCurrent, silenceMs).unref()
  }
  const printCurrent = (): void => {
    const step = [...ongoing.values()].at(-1)
    const isBoot = step?.id.startsWith('lab.') && step.id !== 'lab.turn'
    const text = isBoot ? 'start the lab' : step?.text
    const progress = step?.progress === undefined ? '' : ` (${step.progress})`
    log.message(text === undefined ? 'Still running.' : `In progress: ${text}${progress}`)
    printed(silence === undefined ? SILENCE_MS : 2 * SILENCE_MS)
  }
  return {
    step(event) {
      if (event.id === 'lab.notice') return log.message(event.text)
      if (event.state === 'begin') ongoing.set(event.id, event)
      else ongoing.delete(event.id)
      if (event.state === 'fail' && event.scenario === undefined) log.step(event)
      if (silence === undefined) printCurrent()
    },
    progress({ text, scenario }) {
      const step = [...ongoing.values()].findLast((one) => one.scenario === scenario)
      if (step) ongoing.set(step.id, { ...step, progress: text })
    },
    scenarioStarted(info) {
      // Its trials tell their own story.
      isZoneTest = info.options?.eachZone === true
      if (isZoneTest) return
      log.scenarioStarted(info)
      printed()
    },
    scenarioFinished(result, isQuiet) {
      log.scenarioFinished(result, isQuiet)
      printed()
    },
    status(text) {
      if (!isZoneTest) log.status(text)
    },
    message(text) {
      log.message(text)
      printed()
    },
    finish(summary, reportDir) {
      clearTimeout(silence)
      log.finish(summary, reportDir)
    },
  }
}
