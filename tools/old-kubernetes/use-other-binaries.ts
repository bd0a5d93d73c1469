/** A module for `node --import`. It gives a lab's daemon the programs in the folder `OTHER_BINARIES`. */
import { daemonConfig } from '../../lab/daemon/config.ts'

const { ZONEFALL_LAB_CONFIG: given, OTHER_BINARIES: binaries } = process.env
if (given !== undefined && binaries !== undefined) {
  const config = daemonConfig.parse(JSON.parse(given))
  const artifacts = { ...config.artifacts, binaries }
  process.env['ZONEFALL_LAB_CONFIG'] = JSON.stringify({ ...config, artifacts })
}
