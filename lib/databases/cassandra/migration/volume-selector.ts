import { type AdoptionObject, adoptionObjects } from '../../../migrate/adoption-objects.ts'
import { changeStatefulSet } from '../../../runner/scenario/deployment/change-stateful-set.ts'
import type { Copies } from '../../../migrate/copies.ts'

/** The label of the volumes that the claims of a StatefulSet may have. */
const LABELS = { data: 'legacy-cassandra' }

/**
 * Volumes with a label, but without claims. The StatefulSet makes the claims from a template with a
 * selector. Each volume names its claim, because a selector alone doesn't decide which claim gets
 * which volume.
 */
export const labelledVolumes = ({ plan, volumeIds }: Copies): AdoptionObject[] =>
  adoptionObjects(plan, volumeIds, LABELS).filter(({ kind }) => kind === 'PersistentVolume')

/** Lets the claims take only volumes with the label. */
export const selectingClaims = changeStatefulSet(({ spec }) => {
  for (const template of spec?.volumeClaimTemplates ?? []) {
    if (template.spec) template.spec.selector = { matchLabels: LABELS }
  }
})
