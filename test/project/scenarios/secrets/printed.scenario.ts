import { scenario } from '../../../../fixtures/index.ts'

scenario('live', { title: 'the exporter has its variables' }, async ({ kubernetes, expect }) => {
  const options = { namespace: 'team-0' }
  const settings = await kubernetes.get('ConfigMap', 'exporter', options)
  const found = await kubernetes.get('Deployment', 'exporter', options)
  const { env = [] } = found.spec?.template.spec?.containers[0] ?? {}
  console.log('printed', process.env['PGPASSWORD'], process.env['MYSQL_PWD'], settings.data)
  process.stdout.write(`written ${env[0]?.value}\n`)
  expect(env).toContainEqual({ name: 'MYSQL_HOST', value: 'mysql' })
})
