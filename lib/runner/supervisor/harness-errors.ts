import { explainApiError } from '../../cluster/kube/client/cluster.ts'

/** What broke in zonefall itself during a run. The undo and the report must follow all the same. */
export class HarnessErrors {
  readonly texts: string[] = []

  /** The result of `work`; undefined if it threw, which is recorded after the words `what`. */
  async attempt<T>(what: string, work: () => Promise<T>): Promise<T | undefined> {
    try {
      return await work()
    } catch (error) {
      this.texts.push(`${what}: ${explainApiError(error)}`)
      return undefined
    }
  }
}
