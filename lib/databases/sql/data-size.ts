import type { Deployment } from '../../runner/scenario/deployment/deployment.ts'
import type { PodConnection } from './pod-connection.ts'

/**
 * The most bytes that a Ready server reports.
 *
 * @param statements each returns the column `bytes`. The first that a server understands counts.
 */
export async function fullestServer(
  deployment: Deployment,
  connect: (pod: string) => Promise<PodConnection>,
  statements: readonly string[],
): Promise<number | undefined> {
  const ready = (await deployment.placements()).filter((one) => one.ready)
  const sizes = await Promise.all(
    ready.map(async ({ pod }) => {
      for (const statement of statements) {
        const [row] = await (await connect(pod)).query(statement, []).catch(() => [])
        if (row) return [Number(row['bytes'])]
      }
      return []
    }),
  )
  return sizes.flat().length === 0 ? undefined : Math.max(...sizes.flat())
}
