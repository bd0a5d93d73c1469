export default { databases: { mongodb: { options: { w: 'majority' } } } }
