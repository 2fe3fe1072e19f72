handlers: []
---
handlers: []
