import { BaseSequencer, type TestSpecification } from 'vitest/node'

/** Short files that take minutes. */
const SLOW_FILES: readonly string[] = [
  'test/defects/list.sabotage.lab.test.ts',
  'test/crash/crash.lab.test.ts',
  'tools/package.lab.test.ts',
]

/**
 * Starts the slow files first, so that none runs alone at the end. On a clean clone vitest knows no
 * times, and takes the largest file for the slowest.
 */
export class SlowFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const isSlow = ({ moduleId }: TestSpecification): number =>
      Number(SLOW_FILES.some((file) => moduleId.endsWith(file)))
    return (await super.sort(files)).toSorted((a, b) => isSlow(b) - isSlow(a))
  }
}
