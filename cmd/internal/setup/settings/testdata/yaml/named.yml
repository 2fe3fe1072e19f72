handlers:
  - name: tundish
    events: [stop]
    every: {tool_calls: 1}
    command: ["/bin/echo", "tundish", "pull"]
