import { formatDuration } from '../../base/std/text.ts'

const EVERY_MS = 30_000

export function tell(text: string): void {
  console.error(`  ${text}`)
}

/** Prints a step, and repeats it with the latest state for as long as it lasts. */
export async function step<T>(
  text: string,
  work: (show: (state: string) => void) => Promise<T>,
): Promise<T> {
  const startMs = performance.now()
  let latest = ''
  tell(text)
  const timer = setInterval(
    () =>
      tell(
        `${text}, for ${formatDuration(performance.now() - startMs)} now${latest && `: ${latest}`}`,
      ),
    EVERY_MS,
  )
  try {
    return await work((state) => {
      latest = state
    })
  } finally {
    clearInterval(timer)
  }
}
