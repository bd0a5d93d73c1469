import { stringify } from 'yaml'
import { ring } from '../../../../test/benches/team-repository.ts'

/** The files of a chart for a sound ring, whose size is the value `replicas`. */
export const CHART = {
  'charts/ring/Chart.yaml': { apiVersion: 'v2', name: 'ring', version: '1.0.0' },
  'charts/ring/values.yaml': { replicas: 3 },
  'charts/ring/templates/db.yaml': ring()
    .map((one) => stringify(one))
    .join('---\n')
    .replace('replicas: 3', 'replicas: {{ required "It is needed." .Values.replicas }}'),
}
