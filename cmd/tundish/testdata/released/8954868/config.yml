format: 1
database: postgres:///?schema=released
queues:
  ci:
    max_items: 3
    max_age: 7d
  jobs: {}
outbox:
  max_attempts: 3
  lease_ttl: 30s
listen:
  json: {secret_file: json.secret, queue: deploys}
