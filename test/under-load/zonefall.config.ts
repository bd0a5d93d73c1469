/** Makes this folder a project of its own. */
export default {}
