format: 1
database: postgres:///?schema=released
container_only: true
queues:
  ci:
    max_items: 3
    max_age: 7d
notify:
  command: [notify-send, tundish]
  plain_stops: false
outbox:
  max_attempts: 3
  lease_ttl: 30s
  routes:
    - {workspace: chat, deliver: "opencode:http://127.0.0.1:4096", order: turns}
watch:
  every: 1m
  trust: ["review-app[bot]"]
  keep_awake: false
  hosts:
    git.example.com: {kind: gitea, api: "https://git.example.com:3000/api/v1"}
    gitlab.com: {kind: gitlab}
last_words: true
