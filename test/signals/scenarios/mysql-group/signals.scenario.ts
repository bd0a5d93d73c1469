import { signals } from '../../signals.ts'

signals({ query: 'SELECT 1' })
