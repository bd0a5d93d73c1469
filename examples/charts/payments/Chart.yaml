apiVersion: v2
name: payments
description: PostgreSQL with Patroni, one server in each zone. It is the example of docs/guides/helm-chart.md.
version: 1.0.0
