/** One process may run several commands in turn. Each must begin as in a new process. */

const resets: (() => void)[] = []
let begun = 0

/** A module that remembers something about a command says here how to forget it. */
export function betweenCommands(reset: () => void): void {
  resets.push(reset)
}

export function beginCommand(): void {
  if (begun > 0) for (const reset of resets) reset()
  begun += 1
}

/** The number of commands that this process ran before the present one. */
export function earlierCommands(): number {
  return Math.max(0, begun - 1)
}
