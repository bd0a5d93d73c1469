import { signals } from '../../signals.ts'

signals({ port: 2379, bytes: Buffer.from('GET /version HTTP/1.0\r\n\r\n') })
