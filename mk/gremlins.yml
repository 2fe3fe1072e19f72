# The settings of make mutate. gremlins 0.6.0 ignores a threshold that is given as a flag.
unleash:
  threshold:
    efficacy: 90
  # A mutant may take this many times as long as the unchanged tests, and must be compiled in that time too.
  timeout-coefficient: 10
mutants:
  # Most of these put a minus between two strings. gremlins counts what does not compile as killed.
  arithmetic-base:
    enabled: false
