import type { KubernetesObject } from '@kubernetes/client-node'
import { z } from 'zod'
import { RUN_LABEL } from '../../../base/model/run-label.ts'
import { selectorText } from './selectors.ts'
import { operatorKindOf } from '../operator-objects.ts'

const labels = z.record(z.string(), z.string())

const withClaims = z.looseObject({
  kind: z.literal('StatefulSet'),
  metadata: z.looseObject({ name: z.string() }),
  spec: z.looseObject({
    selector: z.looseObject({ matchLabels: labels.default({}) }),
    volumeClaimTemplates: z
      .array(
        z.looseObject({ metadata: z.looseObject({ name: z.string(), labels: labels.optional() }) }),
      )
      .min(1),
  }),
})

/** The marks of the claims that a StatefulSet makes, or that it adopts when they exist. */
export interface ClaimsOfSet {
  /**
   * The set's match labels, which its claims have too, and the run's label if the templates have
   * it.
   */
  readonly selector: string
  /** The set's match labels alone; empty if it selects its pods by `matchExpressions`. */
  readonly anybodys: string
  /**
   * The names of the claims without their ordinal: `<template>-<set>`. An ordinal that isn't at the
   * end is written as `*`.
   */
  readonly prefixes: readonly string[]
}

/**
 * The marks of the claims of a StatefulSet or of a known operator's object; undefined for any other
 * object. Claims have the set's match labels
 * (kubernetes/pkg/controller/statefulset/stateful_set_utils.go).
 */
export function findClaimsOfSet(object: KubernetesObject): ClaimsOfSet | undefined {
  const { data } = withClaims.safeParse(object)
  if (!data) return findClaimsOfOperator(object)
  const { selector, volumeClaimTemplates: templates } = data.spec
  const runs = new Set(templates.map(({ metadata }) => metadata.labels?.[RUN_LABEL]))
  const [run] = runs
  return {
    selector: selectorText({
      ...selector.matchLabels,
      ...(run === undefined || runs.size > 1 ? {} : { [RUN_LABEL]: run }),
    }),
    anybodys: selectorText(selector.matchLabels),
    prefixes: templates.map(({ metadata }) => `${metadata.name}-${data.metadata.name}`),
  }
}

function findClaimsOfOperator(object: KubernetesObject): ClaimsOfSet | undefined {
  const claims = operatorKindOf(object).claims?.(object)
  if (!claims) return undefined
  const run = claims.inherited[RUN_LABEL]
  return {
    selector: selectorText({
      ...claims.labels,
      ...(run === undefined ? {} : { [RUN_LABEL]: run }),
    }),
    anybodys: selectorText(claims.labels),
    prefixes: claims.prefixes,
  }
}

/** Whether a claim's name could come from the set: one of `prefixes` with an ordinal. */
export function isClaimNameOf(prefixes: readonly string[], name: string): boolean {
  return prefixes.some((prefix) => {
    const [before = '', after = ''] = prefix.split('-*')
    const ordinal = name.slice(before.length, name.length - after.length)
    return name.startsWith(before) && name.endsWith(after) && /^-\d+$/.test(ordinal)
  })
}
