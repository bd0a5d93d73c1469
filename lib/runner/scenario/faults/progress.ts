/**
 * Repeats a wait that has ended in vain, for as long as the returning servers have got further during it.
 *
 * @param progress changes whenever they do
 */
export async function whileProgressing<Result>(
  wait: () => Promise<Result>,
  isDone: (result: Result) => boolean,
  progress: () => unknown,
): Promise<Result> {
  for (;;) {
    const before = progress()
    const result = await wait()
    if (isDone(result) || progress() === before) return result
  }
}
