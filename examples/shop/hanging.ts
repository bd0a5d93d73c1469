import { serve } from './serve.ts'

// By default, pg has no time limits. A server without power doesn't close its connections, so each
// query on them waits until TCP gives up, after about 15 minutes. Soon the whole pool waits.
await serve({})
