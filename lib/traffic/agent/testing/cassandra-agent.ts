/** What a bundle's entry does, without the bundle. */
import driver from '../../../databases/cassandra/driver/operation-client.ts'
import { main } from '../main.ts'

await main(driver, process.argv.slice(2))
