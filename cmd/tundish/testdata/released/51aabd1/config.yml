format: 1
database: mail.db
queues:
  ci:
    max_items: 3
    max_age: 7d
  jobs: {}
outbox:
  max_attempts: 3
  lease_ttl: 30s
