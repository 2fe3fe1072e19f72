handlers: {a: b}
