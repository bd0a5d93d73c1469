apiVersion: v2
name: payments
description: PostgreSQL with Patroni, one server in each zone. It is the example of docs/getting-started.md.
version: 1.0.0
