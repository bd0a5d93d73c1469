/** Why a run may not begin. */
export interface Refusal {
  /** The name of the check, in a word or two: `consent`. */
  readonly check: string
  /** One sentence. */
  readonly text: string
  /** The command that solves the problem, or an instruction if there is no such command. */
  readonly todo: string
}
