/**
 * Gives this process the umask and the PATH of a login as root. Under a stricter umask, containers
 * couldn't read their own files. `sudo env "PATH=$PATH"` and `su` leave out root's programs.
 */
export function useRootDefaults(): void {
  process.umask(0o022)
  process.env['PATH'] = `${process.env['PATH'] || '/usr/bin:/bin'}:/usr/sbin:/sbin`
}
