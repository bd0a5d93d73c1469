import { holdsItsDeployment } from '../../beside.ts'

holdsItsDeployment(['delete-pod'])
