export default { databases: { 'valkey-cluster': { options: { wait: 1 } } } }
