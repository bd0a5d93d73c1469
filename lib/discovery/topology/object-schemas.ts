import { z } from 'zod'

/** The types of the fields that rules read. No API server has checked the objects of a file. */

const MAX_REPLICAS = 10_000

const some = (shape: z.ZodRawShape): z.ZodType => z.looseObject(shape).partial()
const list = (shape: z.ZodRawShape): z.ZodType => z.array(some(shape))
const text = z.string()
const texts = z.record(text, text)
const count = z.int().min(0).max(MAX_REPLICAS)
const metadata = some({
  labels: texts,
  annotations: texts,
  ownerReferences: z.array(z.looseObject({ name: text })),
})
const expressions = z.array(z.looseObject({ key: text, values: z.array(text).optional() }))
const selector = some({ matchLabels: texts, matchExpressions: expressions })
const terms = z.looseObject({
  nodeSelectorTerms: list({ matchExpressions: expressions, matchFields: expressions }),
})
const names = z.array(text).optional()
const topology = z.array(
  z.looseObject({
    topologyKey: text,
    labelSelector: selector.optional(),
    matchLabelKeys: names,
    mismatchLabelKeys: names,
    namespaces: names,
    namespaceSelector: selector.optional(),
  }),
)
const nodeAffinity = some({ requiredDuringSchedulingIgnoredDuringExecution: terms })
const podAffinity = some({ requiredDuringSchedulingIgnoredDuringExecution: topology })
const containers = list({
  name: text,
  image: text,
  env: z.array(z.looseObject({ name: text, value: text.optional() })),
  envFrom: list({}),
  volumeMounts: list({}),
  ports: list({}),
})
const placing = {
  nodeSelector: texts,
  affinity: some({ nodeAffinity, podAffinity, podAntiAffinity: podAffinity }),
  topologySpreadConstraints: topology,
}
const pod = z.looseObject({
  metadata: metadata.optional(),
  spec: z
    .looseObject({
      ...placing,
      tolerations: list({}),
      initContainers: containers,
      volumes: list({ projected: some({ sources: list({}) }) }),
    })
    .partial()
    .extend({ containers }),
})
const withSpec = (spec: z.ZodType): z.ZodType => z.looseObject({ metadata, spec })
const workload = withSpec(
  z.looseObject({
    replicas: count.optional(),
    parallelism: count.optional(),
    completions: z.int().optional(),
    template: pod,
    volumeClaimTemplates: list({
      metadata: some({ name: text }),
      spec: some({ accessModes: z.array(text) }),
    }).optional(),
  }),
)

export const OBJECT_SCHEMAS = {
  StatefulSet: workload,
  Deployment: workload,
  ReplicaSet: workload,
  ReplicationController: workload,
  Job: workload,
  Pod: pod,
  Node: some({ metadata }),
  ConfigMap: some({ data: texts }),
  Service: withSpec(
    some({ selector: texts, ports: list({}), publishNotReadyAddresses: z.boolean() }),
  ),
  PodDisruptionBudget: withSpec(some({ selector })),
  PersistentVolume: withSpec(some({ nodeAffinity: some({ required: terms }) })),
  PersistentVolumeClaim: withSpec(some({ accessModes: z.array(text) })),
  StorageClass: some({
    provisioner: text,
    parameters: some({ zone: text, zones: text }),
    allowedTopologies: list({ matchLabelExpressions: expressions }),
  }),
} as const

export const CRON_JOB_SCHEMA = withSpec(
  z.looseObject({ jobTemplate: some({ spec: some({ template: pod }) }) }),
)
export const ROLE_SCHEMA = some({
  rules: list({ apiGroups: names, resources: names, resourceNames: names, verbs: names }),
})
export const BINDING_SCHEMA = z.looseObject({ roleRef: some({}), subjects: list({}).optional() })

/** For the schemas of operators' objects, which repeat parts of a pod. */
export const POD_FIELDS = { count, metadata, texts, nodeAffinity, podAffinity, topology, placing }
