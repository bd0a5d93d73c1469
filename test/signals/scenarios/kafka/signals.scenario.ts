import { signals } from '../../signals.ts'

// This is the request ApiVersions, which needs no credentials.
signals({ port: 9092, bytes: Buffer.from('0000000a0012000000000001ffff', 'hex') })
