import { z } from 'zod'

/** The parts of manifests from which a database's workload is known. */

const port = z.looseObject({
  name: z.string().optional(),
  port: z.number().optional(),
  containerPort: z.number().optional(),
  targetPort: z.union([z.number(), z.string()]).optional(),
})

const keyOf = z.looseObject({ name: z.string(), key: z.string() }).nullish()
const variable = z.looseObject({
  name: z.string(),
  value: z.unknown().optional(),
  valueFrom: z.looseObject({ secretKeyRef: keyOf, configMapKeyRef: keyOf }).nullish(),
})
const holder = z.looseObject({ name: z.string() }).nullish()
const variables = z.looseObject({
  prefix: z.string().nullish(),
  secretRef: holder,
  configMapRef: holder,
})

const mount = z.looseObject({
  name: z.string(),
  mountPath: z.string(),
  subPath: z.string().nullish(),
})
const items = z.array(z.looseObject({ key: z.string(), path: z.string() })).nullish()
const volume = z.looseObject({
  name: z.string(),
  secret: z.looseObject({ secretName: z.string().optional(), items }).nullish(),
  projected: z
    .looseObject({
      sources: z
        .array(z.looseObject({ secret: z.looseObject({ name: z.string(), items }).nullish() }))
        .nullish(),
    })
    .nullish(),
})

export const statefulSetSchema = z.looseObject({
  metadata: z.looseObject({ name: z.string(), namespace: z.string().optional() }),
  spec: z.looseObject({
    serviceName: z.string().optional(),
    replicas: z.number().nullish(),
    ordinals: z.looseObject({ start: z.number().optional() }).nullish(),
    selector: z.looseObject({ matchLabels: z.record(z.string(), z.string()).optional() }),
    template: z.looseObject({
      metadata: z.looseObject({ labels: z.record(z.string(), z.string()).optional() }).optional(),
      spec: z.looseObject({
        containers: z
          .array(
            z.looseObject({
              name: z.string(),
              image: z.string().optional(),
              ports: z.array(port).optional(),
              command: z.unknown().optional(),
              args: z.unknown().optional(),
              env: z.array(variable).nullish(),
              envFrom: z.array(variables).nullish(),
              volumeMounts: z.array(mount).nullish(),
            }),
          )
          .min(1),
        volumes: z.array(volume).nullish(),
      }),
    }),
    volumeClaimTemplates: z
      .array(
        z.looseObject({
          metadata: z.looseObject({
            name: z.string(),
            annotations: z.record(z.string(), z.string()).nullish(),
          }),
          spec: z.looseObject({ storageClassName: z.string().nullish() }),
        }),
      )
      .optional(),
  }),
})

export const serviceSchema = z.looseObject({
  metadata: z.looseObject({ name: z.string() }),
  spec: z.looseObject({
    clusterIP: z.string().optional(),
    selector: z.record(z.string(), z.string()).optional(),
    ports: z.array(port).optional(),
  }),
})

export type FoundSet = z.infer<typeof statefulSetSchema> & { readonly origin: string }
export type FoundService = z.infer<typeof serviceSchema>

export type Container = z.infer<
  typeof statefulSetSchema
>['spec']['template']['spec']['containers'][number]
