import { serve } from './serve.ts'

// A query without an answer fails, and the pool drops its connection. A new one finds the new primary.
await serve({ query_timeout: 3000, connectionTimeoutMillis: 3000 })
