import { scenario } from '../../fixtures/index.ts'

/**
 * Clients in every zone write and read, or move money between accounts in transactions. The report
 * says how far the replicas lag.
 */
scenario(
  'replica-deleted',
  {
    title:
      'clients in every zone lose no acknowledged write while the replica is deleted and returns',
    tags: ['mysql', 'clients'],
    needs: { zones: 2, capabilities: ['exec'] },
    faults: ['delete-pod'],
    typicalSeconds: 150,
  },
  async ({ zones, mysql, expect }) => {
    const replica = await mysql.pod(1)
    const clients = await mysql.underLoad(() => replica.delete(), {
      statements: false,
      afterHeal: (running) => expect(running).toBeOnEveryReplica(),
    })
    await expect(replica).toReturn({ sameVolume: true, sameName: true })
    await expect(mysql).toReplicate()
    await expect(clients).toHaveLostNothing()
    await expect(clients).toHaveBeenAvailableIn(zones, { phase: 'before' })
    // Replicas still answer reads, which would hide that nobody can write.
    await expect(clients).toHaveBeenAvailableIn(zones, { phase: 'during', of: 'writes' })
    await expect(clients).toHaveBeenAvailableIn(zones, { phase: 'during' })
    await expect(clients).toHaveBeenAvailableIn(zones, { phase: 'after' })
  },
)

scenario(
  'primary-killed',
  {
    title: 'transfers between accounts lose no money while the primary is killed and restarts',
    tags: ['mysql', 'clients'],
    needs: { zones: 2, capabilities: ['exec'] },
    faults: ['kill-process'],
    typicalSeconds: 100,
  },
  async ({ zones, mysql, faults, expect }) => {
    const primary = await mysql.pod(0)
    const clients = await mysql.underLoad(() => faults.killProcess(primary), { workload: 'bank' })
    await expect(mysql).toReplicate()
    await expect(clients).toHaveKeptTheirMoney()
    await expect(clients).toHaveBeenAvailableIn(zones, { phase: 'before' })
    await expect(clients).toHaveBeenAvailableIn(zones, { phase: 'after' })
  },
)
