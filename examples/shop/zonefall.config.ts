import { defineConfig } from 'zonefall/config'

/** The run is a customer, each set a cart, and each id an item. */
const application = {
  url: 'http://shop:8080',
  write: 'PUT /carts/{run}/{set}/{id}',
  read: 'GET /carts/{run}/{set}',
  remove: 'DELETE /carts/{run}',
  headers: { 'X-Token': { secret: 'shop-token', key: 'token' } },
}

// `node build.ts` writes the manifests.
export default defineConfig({
  databases: {
    hanging: { manifests: './build/hanging.yaml', application },
    mended: { manifests: './build/mended.yaml', application },
  },
})
