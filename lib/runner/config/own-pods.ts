import { z } from 'zod'
import { quantityOf } from '../../cluster/kube/quantity.ts'

/** With less, Linux could kill a client, or the program that has to bring a frozen node back. */
const LEAST_MEMORY = '256Mi'

const quantity = z.string().regex(/^\d+(\.\d+)?(m|k|Ki|[MGT]i?)?$/, {
  error: "must be a quantity, such as '100m' or '256Mi'",
  abort: true,
})
const amounts = z.strictObject({
  cpu: quantity.exactOptional(),
  memory: quantity.exactOptional(),
  'ephemeral-storage': quantity.exactOptional(),
})
const memoryLimit = quantity.refine(
  (memory) => quantityOf(memory) >= quantityOf(LEAST_MEMORY),
  `must be at least ${LEAST_MEMORY}`,
)
const metadata = z
  .record(z.string(), z.string())
  .refine(
    (entries) => !Object.keys(entries).some((key) => key.startsWith('zonefall.io/')),
    'must have no key that begins with zonefall.io/',
  )

/** The setting `pods`. The API server checks the rest in a dry run. */
export const ownPodsSetting = z.strictObject({
  labels: metadata.exactOptional(),
  annotations: metadata.exactOptional(),
  /** By default, most pods request `1m` and `16Mi`, and are limited to `512Mi`. */
  resources: z
    .strictObject({
      requests: amounts.exactOptional(),
      limits: amounts.extend({ memory: memoryLimit.exactOptional() }).exactOptional(),
    })
    .exactOptional(),
})
