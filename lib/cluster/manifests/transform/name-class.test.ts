import { expect, test } from 'vitest'
import { nameClass } from './name-class.ts'

const claim = (storageClassName?: string): object => ({ spec: { storageClassName } })
const pod = (name?: string): object => ({
  volumes: [{ ephemeral: { volumeClaimTemplate: claim(name) } }],
})

test.each<[string, (name?: string) => object]>([
  ['PersistentVolumeClaim', (storageClassName) => ({ storageClassName })],
  ['StatefulSet', (name) => ({ volumeClaimTemplates: [claim(name), claim(''), claim('own')] })],
  ['Deployment', (name) => ({ template: { spec: pod(name) } })],
  [
    'Cluster',
    (storageClass) => ({
      storage: { storageClass },
      walStorage: { pvcTemplate: { storageClassName: 'own' } },
      tablespaces: [{ storage: { storageClass } }],
    }),
  ],
])('a %s gets the class where it names none', (kind, specWith) => {
  const object = { kind, metadata: { name: 'db' }, spec: specWith() }
  const [named] = nameClass([{ object, origin: 'db.yaml' }], 'gp3')
  expect(named?.object).toEqual({ ...object, spec: specWith('gp3') })
})
