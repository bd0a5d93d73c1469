import { signals } from '../../signals.ts'

signals({ command: { ping: 1 } })
