handlers: [
