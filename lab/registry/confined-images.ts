import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { LabRefusal } from '../std/lab-error.ts'
import { runWithin } from '../std/run.ts'

const run = runWithin(5 * 60_000)

/** AppArmor goes by a program's path, also in containers. The lab's own MySQL has another path. */
const MYSQLD = 'usr/sbin/mysqld'
const PROFILES = '/sys/kernel/security/apparmor/profiles'
export const UNCONFINE =
  '`sudo apparmor_parser -R /etc/apparmor.d/usr.sbin.mysqld` ends that until the next boot'

export async function confinesMysqld(profiles: string = PROFILES): Promise<boolean> {
  const lines = (await readFile(profiles, 'utf8').catch(() => '')).split('\n')
  return lines.includes(`/${MYSQLD} (enforce)`)
}

/** @throws LabRefusal if a profile of the host would break the image in this layout */
export async function refuseConfined(
  name: string,
  layout: string,
  profiles: string = PROFILES,
): Promise<void> {
  if (!(await confinesMysqld(profiles))) return
  const blobs = join(layout, 'blobs/sha256')
  for (const blob of await readdir(blobs)) {
    // tar fails for a layer without the file, and for a blob that is no layer.
    const listed = await run`tar -tvf ${join(blobs, blob)} --no-anchored ${MYSQLD}`.catch(() => '')
    // A symbolic link, as in MariaDB's images, leads to a path without a profile.
    if (!/^[-h]/m.test(listed)) continue
    throw new LabRefusal(`AppArmor on this host would confine mysqld in ${name}; ${UNCONFINE}`)
  }
}
