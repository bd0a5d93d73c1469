import { existsSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import { z } from 'zod'
import type { DatabaseDefinition } from '../../base/model/database-definition.ts'
import type { Driver } from '../../base/model/driver.ts'
import { PreflightError } from '../../base/model/errors.ts'
import { importUserFile } from '../../base/std/import-user-file.ts'

const hasOpen = z.object({ open: z.function() })
const driverModule = z.object({
  default: z.custom<Driver>((value) => hasOpen.safeParse(value).success),
})

/** The path of a driver's module. A compiled package has JavaScript in place of TypeScript. */
export function driverPath(driver: URL): string {
  const path = fileURLToPath(driver)
  const compiled = path.replace(/\.ts$/, '.js')
  return !existsSync(path) && existsSync(compiled) ? compiled : path
}

/** @throws PreflightError if the module can't be imported, or is no driver */
export async function loadDriver({
  title,
  driver,
}: Pick<DatabaseDefinition, 'title' | 'driver'>): Promise<Driver> {
  const path = driverPath(driver)
  const loaded = await importUserFile(path).catch((cause: unknown) => {
    throw new PreflightError(`The driver of ${title}, ${path}, can't be imported.`, { cause })
  })
  const { data } = driverModule.safeParse(loaded)
  if (data) return data.default
  throw new PreflightError(`${path} is no driver: its default export has no method open.`)
}
