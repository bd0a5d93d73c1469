import { runDemo } from './run-demo.ts'
import '../setup.ts'

/** Runs `runDemo` in its own process, so that tests can kill it. Arguments: context, kubeconfig, dir, tag. */
const [context = '', kubeconfig = '', dir = '', tag = ''] = process.argv.slice(2)
await runDemo({ context, kubeconfig, dir }, tag)
