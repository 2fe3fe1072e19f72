handlers: []
