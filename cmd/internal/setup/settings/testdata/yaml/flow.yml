{handlers: [{name: a, events: [stop], every: {tool_calls: 1}, command: ["/bin/date", "+%s [x]"]}], profiles: {}}
