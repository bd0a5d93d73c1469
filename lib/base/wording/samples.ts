/** Says that a tier or a tag has chosen the project's own scenarios in place of samples. */
export function samplesLeftOutNote(count: number): string {
  return `This leaves out ${count} of zonefall's samples, because the project has scenarios of its own. To choose the samples, add --samples.`
}
