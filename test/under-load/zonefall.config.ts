export default process.env['RTO'] ? { goals: { rto: process.env['RTO'] } } : {}
