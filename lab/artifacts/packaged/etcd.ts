import type { PackagedImage } from './packaged-image.ts'

export const etcd: PackagedImage = {
  name: 'etcd',
  names: ['quay.io/coreos/etcd:v3.5.16', 'gcr.io/etcd-development/etcd:v3.5.16'],
  standsBehind: 'etcd 3.5.16 from Debian',
  debian: ['etcd-server', 'etcd-client'],
  // The public image has no shell, so no manifest may rely on one.
  commands: ['mv /usr/bin/etcd* /usr/local/bin/', 'rm -r /usr/sbin /usr/bin'],
  config: {
    Entrypoint: [],
    Cmd: ['/usr/local/bin/etcd'],
    ExposedPorts: { '2379/tcp': {}, '2380/tcp': {} },
  },
}
