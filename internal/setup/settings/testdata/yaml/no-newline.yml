profiles:
  x: []