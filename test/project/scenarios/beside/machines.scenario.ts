import { holdsItsDeployment } from '../../beside.ts'

holdsItsDeployment(['power-cut'])
