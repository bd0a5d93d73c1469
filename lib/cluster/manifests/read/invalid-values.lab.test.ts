import { expect, test } from 'vitest'
import { statusOf } from '../../kube/client/cluster.ts'
import { borrowApiServer } from '../../kube/testing/borrow-api-server.ts'
import { ODD_VALUES } from '../testing/odd-values.ts'

test('the API server takes and refuses the same values', async () => {
  await using api = await borrowApiServer()
  const answers = []
  for (const { value, object } of ODD_VALUES) {
    const isValid = await api.cluster.objects.create(object, undefined, 'All').then(
      () => true,
      (error: unknown) => ([400, 422].includes(statusOf(error) ?? 0) ? false : error),
    )
    answers.push({ value, isValid })
  }
  expect(answers).toEqual(ODD_VALUES.map(({ value, isValid }) => ({ value, isValid })))
})
