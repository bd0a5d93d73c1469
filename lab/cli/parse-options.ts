import { readFileSync } from 'node:fs'
import { InvalidArgumentError } from 'commander'
import { z } from 'zod'
import type { LabShape } from '../../lib/base/model/lab-shape.ts'
import { demandFor, ON_DEMAND } from '../artifacts/image-names.ts'
import { EC2_TRAITS, type Ec2Trait, ROLES, labShape } from '../daemon/config.ts'
import { parsePolicy } from '../iam/policy.ts'
import { messageOf } from '../std/error-facts.ts'
import { LabRefusal } from '../std/lab-error.ts'

/** A policy's JSON, if the lab can evaluate it. Throws LabRefusal. */
export function readPolicy(file: string): string {
  try {
    const json = readFileSync(file, 'utf8')
    parsePolicy(json)
    return json
  } catch (error) {
    throw new LabRefusal(messageOf(error), { cause: error })
  }
}

/** Adds the policy of `ROLE=FILE` to those of other roles. */
export function rolePolicy(
  text: string,
  others?: Readonly<Record<string, string>>,
): Record<string, string> {
  const names = ROLES.map(({ name }) => name)
  const role = names.find((name) => text.startsWith(`${name}=`))
  if (role === undefined) {
    throw new InvalidArgumentError(`It must be ${names.join('=FILE or ')}=FILE.`)
  }
  return { ...others, [role]: readPolicy(text.slice(role.length + 1)) }
}

export function wholeNumber(text: string): number {
  if (!/^[1-6]$/.test(text))
    throw new InvalidArgumentError('It must be a whole number from 1 to 6.')
  return Number(text)
}

/** Parses names from `ON_DEMAND` and full names of images. */
export function images(text: string): string[] {
  const names = [...new Set(text.split(','))]
  const unknown = names.find((name) => demandFor(name) === undefined && !name.includes('/'))
  if (unknown === undefined) return names
  throw new InvalidArgumentError(
    `It must be some of ${ON_DEMAND.join(',')}, or full names of images, not ${unknown}.`,
  )
}

export function ec2Traits(text: string): Ec2Trait[] {
  return [...new Set(text.split(','))].map((one) => {
    const trait = EC2_TRAITS.find((name) => name === one)
    if (trait === undefined) {
      throw new InvalidArgumentError(`It must be some of ${EC2_TRAITS.join(',')}.`)
    }
    return trait
  })
}

export function shape(text: string): LabShape {
  try {
    return labShape.parse(JSON.parse(text))
  } catch (error) {
    throw new InvalidArgumentError(
      error instanceof z.ZodError ? z.prettifyError(error) : messageOf(error),
    )
  }
}
