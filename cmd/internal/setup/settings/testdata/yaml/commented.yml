# What the agent should know.
#
handlers: # base
  # the state of the build
  - name: ci
    events:
      - session_start
    every:
      tool_calls: 20
    command:
      - /usr/bin/make
      - status

  # and the diff
  - name: diff
    events: [stop]
    every: {tool_calls: 5}
    command: ["/usr/bin/git", "diff", "--stat"]

# bundles
profiles:
  reviewer:
    - name: diff
      events: [session_start]
      every: {tool_calls: 1}
      command: ["/usr/bin/git", "diff", "main...HEAD"]
