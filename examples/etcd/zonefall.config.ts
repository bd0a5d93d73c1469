import { defineConfig } from 'zonefall/config'
import { etcd } from './definition.ts'

export default defineConfig({
  definitions: [etcd],
  databases: { etcd: { manifests: './etcd.yaml' } },
})
