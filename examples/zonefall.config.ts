import { defineConfig } from 'zonefall/config'

export default defineConfig({
  // The scenarios of this setup are in scenarios/orders/.
  databases: { orders: { manifests: './deploy/orders.yaml' } },
})
