replicas: 3
image: ghcr.io/zalando/spilo-17:4.0-p2

# If true, each commit waits for a standby, and only that standby can become the primary.
synchronousCommits: false

# These passwords are public. Change them for anything but a test.
passwords:
  superuser: example-superuser-password
  replication: example-replication-password
  api: example-api-password
