import { holdsItsDeployment } from '../../beside.ts'

holdsItsDeployment(['drain-node'])
