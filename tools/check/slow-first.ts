import { relative } from 'node:path'
import { BaseSequencer, type TestSpecification } from 'vitest/node'
import { labTests } from './lab-tests.ts'
import { SLOW_TESTS } from './unit-tests.ts'

/**
 * Starts the slow files first, so that none runs alone at the end. On a clean clone vitest knows no
 * times, and takes the largest file for the slowest.
 */
export class SlowFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const { root } = this.ctx.config
    const onLab = labTests(root).toSorted((a, b) => b.seconds - a.seconds)
    const order = [...onLab.map(({ file }) => file), ...SLOW_TESTS]
    const places = new Map(order.map((file, place) => [file, place]))
    const placeOf = ({ moduleId }: TestSpecification): number =>
      places.get(relative(root, moduleId)) ?? order.length
    return (await super.sort(files)).toSorted((a, b) => placeOf(a) - placeOf(b))
  }
}
