type Variables = Readonly<Record<string, string | undefined>>

/** The folder with the files of a lab. The lab imports this file too. */
export function labFolder(name: string, env: Variables, home: string): string {
  return `${env['XDG_STATE_HOME'] || `${home}/.local/state`}/zonefall/labs/${name}`
}

/** The beginning of each lab's context; the lab's name follows. */
export const LAB_CONTEXT_PREFIX = 'zonefall-lab-'
