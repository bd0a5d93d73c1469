import { configMap, cordon, demo } from '../../demo.ts'

demo('this one never ends', { tags: ['stuck'] }, async (control) => {
  await configMap(control, 'left', 'file')
  await cordon(control, 'node-a')
  control.run.timeline.emit({ kind: 'test.stuck' })
  await new Promise(() => {
    // A promise alone would not keep the worker alive.
    setInterval(() => undefined, 1000)
  })
})

demo('this one never begins', { tags: ['stuck'] }, async (control) => {
  await cordon(control, 'node-b')
})
