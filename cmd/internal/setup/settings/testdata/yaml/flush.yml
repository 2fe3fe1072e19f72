profiles: {}
handlers:
- name: a
  events: [stop]
  blocks: true
  command: ["/usr/bin/just", "test"]
- {name: b, events: [prompt], every: {prompts: 3}, command: ["/bin/date"]}
