version: v2
modules:
  - path: .
lint:
  use: [STANDARD, COMMENTS]
  # Third-party definitions, whose names we can't change.
  ignore: [google]
breaking:
  use: [FILE]
  # Earlier commits have these protocols of gRPC. They now come from its packages.
  ignore: [grpc]
