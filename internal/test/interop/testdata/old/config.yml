format: 1
queues:
  short: {max_age: 300s}
  few: {max_items: 2}
