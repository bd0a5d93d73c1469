import { expect, test } from 'vitest'
import { collectScenarios } from '../project/collect.ts'
import { judgeScenarios } from './runs-where.ts'

const known = await collectScenarios()

test('without a context what the kind of target can do decides', async () => {
  const lacking = async (target: 'lab' | 'kubeconfig' | 'eks') => {
    const judged = await judgeScenarios(known, { target })
    return new Set(judged.flatMap(({ lacks = [] }) => lacks))
  }
  expect(await lacking('kubeconfig')).toContain('the capability ec2 (target kubeconfig lacks it)')
  const onEks = await lacking('eks')
  expect(onEks).toContain('the capability capacity (target eks lacks it)')
  expect([...onEks].filter((text) => /ec2|nacl|exec|zones/.test(text))).toEqual([])
})

test('without a target nothing is said of one, and a context alone is refused', async () => {
  expect(await judgeScenarios(known, {})).toEqual(known)
  await expect(judgeScenarios(known, { context: 'staging' })).rejects.toThrow(
    '--context needs --target, which says what kind of cluster it is.',
  )
})
