/** Some pods of a cluster, as they are at any moment. */
export interface PodSet {
  readonly namespace: string
  /** A label selector: `app=db,tier=data`. */
  readonly selector: string
}
