/**
 * The environment of a program that the lab starts. Of the user's variables it has only the PATH,
 * because others would change the lab: with `https_proxy`, no controller finds the API server.
 * Only downloads and builds get the user's environment.
 */
export function partEnvironment(own: NodeJS.ProcessEnv = {}): NodeJS.ProcessEnv {
  return { PATH: process.env['PATH'], HOME: '/root', ...own }
}
