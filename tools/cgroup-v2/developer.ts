/** The guest's user with sudo. */
export const DEVELOPER = 'developer'
