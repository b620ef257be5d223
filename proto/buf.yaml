version: v2
modules:
  - path: .
lint:
  use: [STANDARD, COMMENTS]
  # Third-party definitions, whose names we can't change.
  ignore: [google]
breaking:
  use: [FILE]
