import { PreflightError } from '../../../base/model/errors.ts'
import type { LoadParams } from '../clients/clients-load.ts'
import type { Clients } from '../clients/clients.ts'
import type { ScenarioContext } from '../context.ts'
import { setupOf } from '../deployment/read-setup.ts'
import { prepareApplicationClients } from './application-clients.ts'
import { withOptions } from '../../../base/model/call-options.ts'
import { RATE_OPTIONS } from '../clients/clients-options.ts'
import { printAs } from '../../worker/details/printed-form.ts'

/** The fixture `application`: the service that the setting of this name describes. */
export class ApplicationFixture {
  readonly #context: ScenarioContext
  readonly #askForDatabase: () => unknown

  /** @param askForDatabase makes the scenario deploy its setup */
  constructor(context: ScenarioContext, askForDatabase: () => unknown) {
    this.#context = context
    this.#askForDatabase = askForDatabase
    printAs(this, 'Application', () => ({ setup: setupOf(context.state.file) }))
    withOptions(this, { clientsInEveryZone: [0, RATE_OPTIONS] })
  }

  /**
   * Prepares clients that call the application over HTTP from every zone, by default 10 times a
   * second each. They write only if the setting has `write`.
   */
  async clientsInEveryZone(
    options: Pick<
      LoadParams,
      'ratePerSecond' | 'readShare' | 'durationSeconds' | 'atMostMs' | 'zones'
    > = {},
  ): Promise<Clients> {
    const context = this.#context
    if (!context.database) this.#askForDatabase()
    const { application } = (await context.deployment()).access
    if (!application) {
      const setup = setupOf(context.state.file)
      throw new PreflightError(`The setup ${setup} has no application.`, {
        hint: `Set databases.${setup}.application: { url: 'http://shop:8080', read: 'GET /products' }`,
      })
    }
    const load = { ...options, workload: 'set' } as const
    return (await prepareApplicationClients(context, application, load)).clients
  }
}
