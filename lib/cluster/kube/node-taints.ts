/** The node controller's taint on a node that doesn't report. */
export const UNREACHABLE_TAINT = 'node.kubernetes.io/unreachable'

/** Kubernetes takes a node as lost after this time without a word from it. */
export const NOTICED_AFTER_SECONDS = 50
