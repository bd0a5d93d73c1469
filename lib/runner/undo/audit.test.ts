import { expect, it } from 'vitest'
import { runOfTags } from './audit.ts'

const RUN = '20261121-142125-u226'
const claimedIn = (namespace: string) => ({ 'kubernetes.io/created-for/pvc/namespace': namespace })
const made = { 'zonefall.io/run': RUN, 'zonefall.io/namespace': 'staging' }

it.each([
  ['what a run tagged', { 'zonefall.io/run': RUN }, RUN],
  ['a volume that a run claimed', { ...made, ...claimedIn('staging') }, RUN],
  ['a volume of a run’s own namespace', claimedIn(`zonefall-${RUN}`), RUN],
  [
    'a volume that somebody else claimed by a class of a run',
    { ...made, ...claimedIn('x') },
    undefined,
  ],
  ['a volume of nobody’s run', claimedIn('x'), undefined],
])('tells whose is %s', (_what, tags, run) => expect(runOfTags(tags)).toBe(run))
