apiVersion: v1
kind: ConfigMap
metadata:
  name: mongodb
data:
  mongod.sh: |
    set -euo pipefail
    # mongod refuses a key that others may read.
    install -m 400 /secret/key /tmp/key
    if [ "$HOSTNAME" = mongodb-0 ] && [ ! -e /data/db/initiated ]; then
      bash /scripts/initiate.sh &
    fi
    exec mongod --replSet rs0 --keyFile /tmp/key --bind_ip_all --wiredTigerCacheSizeGB 0.25 --quiet
  initiate.sh: |
    export DOMAIN=$(hostname -d) HOME=/tmp
    for member in mongodb-{0,1,2}; do
      until (: > "/dev/tcp/$member.$DOMAIN/27017") 2> /dev/null; do sleep 1; done
    done
    until mongosh --quiet admin /scripts/initiate.js; do sleep 5; done
    touch /data/db/initiated
  # Until there is a user, a client on localhost may initiate the set and create one. That must happen on the
  # primary, so the other members can be elected only afterwards. The script can run again after a crash.
  initiate.js: |
    const { DOMAIN, MONGO_INITDB_ROOT_USERNAME: user, MONGO_INITDB_ROOT_PASSWORD: pwd } = process.env
    if (!db.hello().setName) {
      const member = (n) => ({ _id: n, host: `mongodb-${n}.${DOMAIN}:27017`, priority: n === 0 ? 1 : 0 })
      rs.initiate({ _id: 'rs0', members: [0, 1, 2].map(member) })
    }
    while (!db.hello().primary) sleep(500)
    if (db.hello().passives) {
      while (!db.hello().isWritablePrimary) sleep(500)
      try {
        db.auth(user, pwd)
      } catch {
        db.createUser({ user, pwd, roles: ['root'] })
        db.auth(user, pwd)
      }
      const config = rs.conf()
      for (const member of config.members) member.priority = 1
      rs.reconfig(config)
    }
