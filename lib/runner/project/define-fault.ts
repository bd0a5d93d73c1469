import { z } from 'zod'
import { isClusterScoped } from '../../cluster/manifests/transform/transforms.ts'
import { isRecord } from '../../base/std/fields.ts'
import {
  consentEntriesOf,
  type CreatedObject,
  type CustomFault,
  customFaultSchema,
  isObjectChange,
  type ObjectChange,
  patchedKindSchema,
  type Rollout,
  rolloutSchema,
} from '../../base/model/custom-fault.ts'
import { DeclarationError } from '../../base/model/errors.ts'

const PATCHES =
  "A patch can change the spec of the setup's own workloads. Otherwise it can lower spec.replicas of a Deployment, or add labels to spec.template.spec.nodeSelector of a DaemonSet or to spec.selector of a Service."
const KINDS =
  'If the fault is a new object, such as a NetworkPolicy, put it into the list "creates".'

const STEPS = ['inject', 'proof', 'heal'] as const

/** The functions of a fault that is code. Each gets the `target` of `faults.inject()`. */
export interface FaultCode<Target> {
  readonly inject: (target: Target) => unknown
  /** Says whether the fault acts. It must be false before the fault, and again after the heal. */
  readonly proof: (target: Target) => boolean | Promise<boolean>
  /** It is also called after a failed check, and after an `inject` that has failed halfway. */
  readonly heal: (target: Target) => unknown
}

/** A custom fault with functions. `targetType` exists only for the compiler. */
export type CodeFault<Target> = CustomFault & { readonly targetType?: Target }

const codes = new WeakMap<CustomFault, FaultCode<unknown>>()

/** A custom fault as its author writes it. It needs `changes`, `creates`, or the functions of `FaultCode`. */
export interface FaultDefinition extends Pick<CustomFault, 'name' | 'does' | 'creates'> {
  readonly changes?: readonly (ObjectChange | Rollout)[]
}

/**
 * Defines a fault of your own: patches of named objects, new objects, or functions. A scenario lists it under
 * `faults`, and causes it with `faults.inject()`. Its plan and its undo follow from the definition.
 *
 * @throws DeclarationError if the definition is invalid
 */
export function defineFault<Target = undefined>(
  definition: FaultDefinition & FaultCode<Target>,
): CodeFault<Target>
export function defineFault(definition: FaultDefinition): CustomFault
export function defineFault(definition: FaultDefinition): CustomFault {
  const fault = readCustomFault(definition, 'In')
  if (hasCode(definition)) codes.set(fault, definition)
  return fault
}

/** The functions of a fault that `defineFault()` has returned, if it has any. */
export function codeOfFault(fault: CustomFault): FaultCode<unknown> | undefined {
  return codes.get(fault)
}

function hasCode(definition: object): definition is FaultCode<unknown> {
  return STEPS.every((step) => typeof Reflect.get(definition, step) === 'function')
}

/** Puts `isCode` in place of the functions. */
function withoutCode(definition: unknown, fault: string): unknown {
  if (!isRecord(definition)) return definition
  const { inject, proof, heal, ...data } = definition
  if ([inject, proof, heal].every((step) => step === undefined)) return data
  const missing = STEPS.find((step) => typeof definition[step] !== 'function')
  if (missing === undefined) return { ...data, isCode: true }
  throw new DeclarationError(`${fault}, ${missing} must be a function.`, {
    hint: 'A fault that is code needs the three functions inject, proof and heal.',
  })
}

/** @param where begins the message of an error */
export function readCustomFault(definition: unknown, where: string): CustomFault {
  const name = isRecord(definition) ? definition['name'] : undefined
  const fault = `${where} ${typeof name === 'string' ? `the custom fault ${name}` : 'a custom fault'}`
  const { data, error } = customFaultSchema.safeParse(
    withRollouts(withoutCode(definition, fault)),
    {
      error: problemOf,
    },
  )
  if (!data) {
    // A misspelt field is also a missing one, and its name says more.
    const issue = error.issues.find(({ code }) => code === 'unrecognized_keys') ?? error.issues[0]
    const path = z.core.toDotPath(asWritten(definition, issue?.path ?? [])) || 'the definition'
    const options = issue?.path.includes('patch')
      ? { hint: PATCHES }
      : issue?.code === 'invalid_union'
        ? { hint: KINDS }
        : {}
    throw new DeclarationError(`${fault}, ${path} ${issue?.message}.`, options)
  }
  const entries = consentEntriesOf(data)
  const [problem] = [
    ...(entries.length === 0
      ? ['changes must not be empty, unless it creates an object or has functions']
      : []),
    ...(new Set(entries).size < entries.length ? ['each object may be named only once'] : []),
    ...(data.creates ?? []).flatMap((object) => whyNotCreated(object) ?? []),
  ]
  if (problem !== undefined) throw new DeclarationError(`${fault}, ${problem}.`)
  // A run's folder holds it as JSON, which has no undefined fields.
  return customFaultSchema.parse(JSON.parse(JSON.stringify(data)))
}

/** Moves the rollouts out of `changes`. */
function withRollouts(definition: unknown): unknown {
  if (!isRecord(definition)) return definition
  const { changes = [] } = definition
  if (!Array.isArray(changes)) return definition
  const rollouts = changes.filter(isRollout)
  const others = changes.filter((one) => !isRollout(one))
  return { ...definition, changes: others, ...(rollouts.length > 0 && { rollouts }) }
}

/** A patch of only `replicas` is never one, even if its value is wrong. */
function isRollout(change: unknown): boolean {
  const { spec = {} } = rolloutSchema.safeParse(change).data?.patch ?? {}
  return Object.keys(spec).some((key) => key !== 'replicas') && !isObjectChange(change)
}

/** The path of a problem, with the index that its change had beside the rollouts. */
function asWritten(definition: unknown, path: readonly PropertyKey[]): readonly PropertyKey[] {
  const [field, index] = path
  const changes = isRecord(definition) && field === 'changes' && definition[field]
  if (!Array.isArray(changes) || typeof index !== 'number') return path
  return path.with(1, changes.indexOf(changes.filter((one) => !isRollout(one))[index]))
}

function whyNotCreated({ kind, metadata, spec }: CreatedObject): string | undefined {
  const what = `${kind} ${metadata.name}`
  if (isClusterScoped(kind)) return `${what} would apply to the whole cluster`
  if (kind !== 'NetworkPolicy' || !isRecord(spec)) return undefined
  return 'egress' in spec || [spec['policyTypes']].flat().includes('Egress')
    ? `${what} can only limit ingress. Policies add up, and the run has its own for egress`
    : undefined
}

function problemOf(issue: z.core.$ZodRawIssue): string {
  if (issue.code === 'unrecognized_keys') return `can't have the field ${issue.keys.join(', ')}`
  if (issue.code === 'invalid_union') {
    return `must be one of ${patchedKindSchema.options.join(', ')}`
  }
  if (issue.input === undefined) return 'is missing'
  if (issue.code === 'too_big') return `is too ${issue.origin === 'string' ? 'long' : 'large'}`
  if (issue.code === 'too_small') {
    return `must not be ${issue.origin === 'number' ? 'negative' : 'empty'}`
  }
  return issue.code === 'invalid_type' ? `must have the type ${issue.expected}` : 'is invalid'
}
