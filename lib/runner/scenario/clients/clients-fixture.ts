import { z } from 'zod'
import { withOptions } from '../../../base/model/call-options.ts'
import type { ScenarioContext } from '../context.ts'
import type { LoadParams } from './clients-options.ts'
import type { Clients } from './clients.ts'
import {
  type LoadBody,
  UNDER_LOAD_OPTIONS,
  underLoad,
  type UnderLoadOptions,
} from './under-load.ts'

const bodySchema = z.custom(
  (value) => typeof value === 'function',
  'expected a function that injects the faults',
)

/** A fixture that has clients. It says only how to prepare them, and which options they have. */
export abstract class ClientsFixture<Options extends LoadParams = LoadParams> {
  readonly context: ScenarioContext

  constructor(context: ScenarioContext, options: z.ZodRawShape) {
    this.context = context
    withOptions(this, {
      clientsInEveryZone: [0, options],
      underLoad: [[bodySchema], { ...options, ...UNDER_LOAD_OPTIONS }],
    })
  }

  /** Makes the scenario deploy its setup, if asking for the fixture has not done so. */
  protected needDatabase?(): void

  abstract clientsInEveryZone(options?: Options): Promise<Clients>

  /**
   * Runs `body` while clients read and write, holds and heals its faults, and returns the stopped clients.
   * It takes the options of the same fixture's `clientsInEveryZone`.
   */
  async underLoad(body: LoadBody, options?: Options & UnderLoadOptions): Promise<Clients> {
    this.needDatabase?.()
    return underLoad<Options & UnderLoadOptions>(this, body, Object.assign({}, options))
  }
}
