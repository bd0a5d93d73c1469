import { holdsItsDeployment } from '../../beside.ts'

holdsItsDeployment(['cordon-zone'])
