# What Cassandra 3.11's own file sets and its code does not default to. The entry point puts the
# container's environment in.
cluster_name: 'Test Cluster'
num_tokens: 256
authenticator: AllowAllAuthenticator
authorizer: AllowAllAuthorizer
role_manager: CassandraRoleManager
partitioner: org.apache.cassandra.dht.Murmur3Partitioner
endpoint_snitch: SimpleSnitch
seed_provider:
  - class_name: org.apache.cassandra.locator.SimpleSeedProvider
    parameters:
      - seeds: "127.0.0.1"
listen_address: localhost
# broadcast_address:
rpc_address: localhost
# broadcast_rpc_address:
start_native_transport: true
start_rpc: false
commitlog_sync: periodic
commitlog_sync_period_in_ms: 10000
disk_failure_policy: stop
commit_failure_policy: stop
internode_compression: dc
