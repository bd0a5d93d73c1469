import { signals } from '../../signals.ts'

signals({ port: 6379, bytes: Buffer.from('PING\r\n') })
