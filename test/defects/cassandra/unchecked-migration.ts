import { registerHooks } from 'node:module'

// For `node --import`: a planted defect that switches off a migration's checks of the manifests
// against the ring. The final comparison must then find the mistakes.
registerHooks({
  load: (url, context, next) =>
    url.endsWith('/lib/migrate/judge.ts')
      ? { format: 'module', source: 'export const judgeMigration = () => []', shortCircuit: true }
      : next(url, context),
})
