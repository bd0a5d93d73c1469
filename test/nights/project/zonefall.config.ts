export default { namespace: 'zonefall-runs' }
