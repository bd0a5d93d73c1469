import { signals } from '../../signals.ts'

signals({ query: 'SELECT key FROM system.local' })
