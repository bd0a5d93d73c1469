import { signals } from '../../signals.ts'

signals({ command: ['PING'] })
