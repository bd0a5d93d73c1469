/** The test gives this Valkey a liveness probe, which fails while the file exists. */
import { defineFault, type Pod, scenario } from '../../../../fixtures/index.ts'

const sicken = defineFault({
  name: 'sicken',
  does: 'makes a server fail its liveness probe',
  inject: (pod: Pod) => pod.exec(['touch', '/tmp/sick']),
  proof: async (pod) => (await pod.exec(['ls', '/tmp'])).stdout.includes('sick'),
  heal: (pod) => pod.exec(['rm', '-f', '/tmp/sick']),
})

scenario(
  'restarted',
  { title: 'a sick replica is restarted', faults: [sicken] },
  async ({ database, faults, expect }) => {
    const target = await database.pod(2)
    const clients = await database.underLoad(() => faults.inject(sicken, { target }), {
      holdSeconds: 30,
    })
    await expect(clients).toHaveBeenAvailable({ maxOutageMs: 30_000 })
  },
)
