import { z } from 'zod'
import { type AwsModel, loadAwsModel, type Shape } from '../../ec2/testing/aws-model.ts'
import { isDocumentedError } from '../../ec2/testing/documented-errors.ts'

/** An answer together with its request. */
export interface JsonAnswer {
  readonly method: string
  readonly url: string
  /** The header `x-amzn-errortype`. */
  readonly errorType: string | undefined
  readonly body: string
}

const record = z.record(z.string(), z.unknown())

/**
 * The services that use JSON: the beginning of their paths, and the member with an error's message.
 */
const SERVICES = [
  { name: 'eks', path: '/clusters', sdk: '@aws-sdk/client-eks', message: 'message' },
  { name: 'scheduler', path: '/schedules', sdk: '@aws-sdk/client-scheduler', message: 'Message' },
  { name: 'kms', path: '/TrentService.', sdk: '@aws-sdk/client-kms', message: 'message' },
  ...['/managedresources', '/zonalshifts'].map((path) => ({
    name: 'arc-zonal-shift',
    path,
    sdk: '@aws-sdk/client-arc-zonal-shift' as const,
    message: 'message',
  })),
] as const
const models = new Map<string, Promise<AwsModel>>()

/**
 * Compares an answer in JSON with AWS's model: paths of operations, names of members, shapes, kinds
 * of values, values of enumerations, required members, and codes of errors.
 *
 * @returns the differences, one sentence each
 */
export async function checkJsonAnswer(answer: JsonAnswer): Promise<readonly string[]> {
  const { method, url, errorType, body } = answer
  const content: unknown = JSON.parse(body)
  const [path = ''] = url.split('?')
  if (path.startsWith('/experiment')) {
    // The compiler has compared its answers: lab/fis/create-fis.ts.
    const isKnown = errorType === undefined || isDocumentedError('fis', errorType)
    return isKnown ? [] : [`fis documents no error ${errorType}`]
  }
  const service = SERVICES.find((one) => path.startsWith(one.path))
  if (service === undefined) return [`no service has the path ${path}`]
  const { name, sdk, message } = service
  if (errorType !== undefined) {
    return [
      ...(isDocumentedError(name, errorType) ? [] : [`${name} documents no error ${errorType}`]),
      ...(typeof record.parse(content)[message] === 'string'
        ? []
        : [`the error ${errorType} has no ${message}`]),
    ]
  }
  const loading = models.get(name) ?? loadAwsModel(sdk)
  models.set(name, loading)
  const model = await loading
  const operation = model.operationOf(method, path)
  const output = operation === undefined ? undefined : model.output(operation)
  if (operation === undefined || output === undefined) return [`${name} has no ${method} ${path}`]
  return check(model, operation, output, content)
}

function check(model: AwsModel, path: string, shape: Shape, value: unknown): readonly string[] {
  if (shape.isListSchema()) {
    return Array.isArray(value)
      ? value.flatMap((one, index) =>
          check(model, `${path}[${index}]`, shape.getValueSchema(), one),
        )
      : [`${path} should be a list`]
  }
  if (shape.isMapSchema() || shape.isStructSchema()) {
    const parsed = record.safeParse(value)
    if (!parsed.success) return [`${path} should be an object`]
    return shape.isStructSchema()
      ? checkStructure(model, path, shape, parsed.data)
      : Object.entries(parsed.data).flatMap(([key, one]) =>
          check(model, `${path}.${key}`, shape.getValueSchema(), one),
        )
  }
  const kind = kindOf(shape)
  return typeof value === kind ? [] : [`${path} should be a ${kind}`]
}

/** The type of a value in JSON. Times are seconds since 1970. */
function kindOf(shape: Shape): 'number' | 'boolean' | 'string' {
  if (shape.isNumericSchema() || shape.isTimestampSchema()) return 'number'
  return shape.isBooleanSchema() ? 'boolean' : 'string'
}

function checkStructure(
  model: AwsModel,
  path: string,
  shape: Shape,
  content: Readonly<Record<string, unknown>>,
): readonly string[] {
  const left = new Map(Object.entries(content))
  const faults: string[] = []
  for (const [member, type] of shape.structIterator()) {
    const value = left.get(member)
    left.delete(member)
    const at = `${path}.${member}`
    if (value === undefined) {
      if (model.isRequired(shape, member)) faults.push(`${at} is required, and missing`)
      continue
    }
    faults.push(...check(model, at, type, value))
    const allowed = model.values(shape.getName() ?? '', member)
    for (const one of allowed === undefined ? [] : [value].flat()) {
      if (typeof one === 'string' && !allowed?.includes(one)) {
        faults.push(`${at} is one of ${allowed?.slice(0, 20).join(', ')}, not ${one}`)
      }
    }
  }
  return [...faults, ...[...left.keys()].map((name) => `${path} has no member ${name}`)]
}
