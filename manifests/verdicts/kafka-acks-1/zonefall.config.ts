export default { databases: { kafka: { options: { acks: 1 } } } }
