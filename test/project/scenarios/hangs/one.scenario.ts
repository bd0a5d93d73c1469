import { hangsWithItsDeployment } from '../../beside.ts'

hangsWithItsDeployment()
