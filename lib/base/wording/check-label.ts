/** How the terminal names a check. The JSON keeps the released names. */
export function checkLabel(check: string): string {
  return check === 'login' ? 'credentials' : check.replace(/\bright(?=s?$)/, 'permission')
}
