import { scenario } from 'zonefall'

/** The first pod is always the primary, whatever its disk has. */
for (const fault of ['lose-volume', 'restore-volume'] as const) {
  scenario(
    fault,
    { title: 'the primary keeps its rows', faults: [fault] },
    async ({ database, faults, expect }) => {
      const primary = await database.pod(0)
      const backup = fault === 'restore-volume' && (await database.backUp(primary))
      await database.query('CREATE DATABASE shop', [], { pod: primary })
      const caused = backup
        ? await faults.restoreVolume(primary, backup, primary.zone)
        : await faults.loseVolume(primary)
      await caused.heal()
      const pod = await database.pod(0)
      expect(await database.query("SHOW DATABASES LIKE 'shop'", [], { pod })).toHaveLength(1)
    },
  )
}
