import { expect, test } from 'vitest'
import { radiusOf } from '../../faults/reach.ts'
import { type CustomFault, customFaultsOf } from '../../base/model/custom-fault.ts'
import { scenarioOptionsSchema } from '../../base/model/scenario.ts'
import { planCustomFault } from '../plan/faults.ts'
import { declaredFault } from '../scenario/faults-fixture/custom-fault.ts'
import { readDeclaration } from './declaration.ts'
import { defineFault, readCustomFault } from './define-fault.ts'

const own = { kind: 'Deployment', name: 'coredns', patch: { spec: { replicas: 0 } } } as const
const change = { ...own, namespace: 'kube-system' }
const noDns = defineFault({ name: 'no-dns', does: 'scales CoreDNS to zero', changes: [change] })
const withChange = (fields: object): object => ({ changes: [{ ...change, ...fields }] })
const optionsOf = (...faults: readonly unknown[]) => readDeclaration('f', 'x', { faults }).options

test.for<[object, string]>([
  [{ name: 'No DNS' }, 'name must be lower-case words with dashes'],
  [{ does: undefined }, 'does is missing'],
  [{ undo: () => undefined }, "the definition can't have the field undo"],
  [{ changes: [] }, 'changes must not be empty'],
  [{ changes: [change, change] }, 'changes must name each object only once'],
  [withChange({ kind: 'Secret' }), 'changes[0].kind must be one of Deployment, StatefulSet,'],
  [withChange({ name: '../pods' }), 'changes[0].name must be a name in Kubernetes'],
  [withChange({ kind: 'StatefulSet' }), 'changes[0].namespace must be absent'],
  [withChange({ readyAtMost: 1 }), "changes[0] can't have the field readyAtMost"],
  [withChange({ patch: { spec: { replicas: -1 } } }), 'replicas must not be negative'],
  [withChange({ patch: { spec: { replicas: '0' } } }), 'replicas must have the type number'],
  [withChange({ patch: { spec: { template: {} } } }), "patch.spec can't have the field template"],
  [withChange({ kind: 'Service', patch: { spec: { selector: {} } } }), 'must have a label'],
])('%j is refused', ([fields, problem]) => {
  expect(() => readCustomFault({ ...noDns, ...fields }, 'In')).toThrow(problem)
})

test("a declaration keeps a custom fault as data that a run's folder can hold", () => {
  const options = optionsOf('delete-pod', noDns)
  expect(options).toEqual({
    tags: [],
    faults: ['delete-pod', 'patch-object'],
    customFaults: [noDns],
  })
  expect(scenarioOptionsSchema.parse(JSON.parse(JSON.stringify(options)))).toEqual(options)
  expect(() => optionsOf({ name: 'no-dns' })).toThrow('f: in the custom fault no-dns, does is')
})

test('a scenario injects only what it has declared, whatever the name is', () => {
  expect(declaredFault([noDns], structuredClone(noDns))).toBe(noDns)
  const other: CustomFault = { ...noDns, changes: [{ ...change, name: 'operator' }] }
  expect(() => declaredFault([noDns], other)).toThrow("injects no-dns, but doesn't declare it")
  expect(() => declaredFault([noDns], 'no-dns')).toThrow(
    'takes a fault that defineFault() returned',
  )
})

test('a file runs alone if it patches an object that it has not deployed', () => {
  expect(radiusOf([optionsOf(noDns)])).toBe('zones')
  expect(radiusOf([optionsOf({ ...noDns, changes: [own] })])).toBe('deployment')
})

test('the plan has each custom fault once, with its patch, proof, undo and consent', () => {
  const scenarios = [{ options: optionsOf(noDns) }, { options: optionsOf('power-cut', noDns) }]
  const note =
    'sets spec.replicas to 0; proof: at most 0 ready pods; undo: restores what it has set'
  expect(customFaultsOf(scenarios).map((fault) => planCustomFault(fault))).toEqual([
    {
      fault: 'no-dns',
      text: 'scales CoreDNS to zero',
      hits: [{ kind: 'Deployment', name: 'kube-system/coredns', note }],
      namespaces: [],
      consent: ['no-dns:kube-system/deployment/coredns'],
    },
  ])
})

test('a custom fault named zone-delay works, and does not declare the built-in one', () => {
  const fault = defineFault({ name: 'zone-delay', does: 'stops the DNS', changes: [change] })
  expect(optionsOf(fault)).toMatchObject({ faults: ['patch-object'], customFaults: [fault] })
})
