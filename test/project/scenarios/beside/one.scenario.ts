import { holdsItsDeployment } from '../../beside.ts'

holdsItsDeployment([])
