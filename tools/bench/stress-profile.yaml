# The agent's insert, for cassandra-stress.
keyspace: zonefall
table: sets
columnspec:
  - name: name
    size: fixed(16)
    population: uniform(1..1B)
  - name: id
    size: fixed(16)
    cluster: fixed(1)
  - name: inserted
    size: fixed(3)
queries:
  add:
    cql: INSERT INTO zonefall.sets (name, id, inserted) VALUES (?, ?, 'yes')
    fields: samerow
