export default { databases: { mongodb: { options: { w: 1 } } } }
