import { scenario } from '../../../../fixtures/index.ts'

scenario(
  'forgotten',
  { title: 'older keys outlast a later load', faults: [] },
  async ({ database, expect }) => {
    const first = await database.underLoad(async () => {})
    await expect(first).toHaveLostNothing()

    const second = await database.underLoad(async () => {})
    await second.readAgain()
    await expect(second).toHaveLostNothing()

    const pod = await database.pod(0)
    const { stdout } = await pod.exec(['etcdctl', 'get', '', '--prefix', '--keys-only'])
    const id = first.records.find(({ kind, outcome }) => kind === 'insert' && outcome === 'ok')
    const key = stdout.split('\n').find((one) => one.endsWith(`/${id?.value}`)) ?? 'none'
    const third = await database.underLoad(() => pod.exec(['etcdctl', 'del', key]))
    await expect(third).toHaveLostNothing()
  },
)
