version: v2
modules:
  - path: .
lint:
  use: [STANDARD, COMMENTS]
  # Protocols of others: their names are given.
  ignore: [google]
breaking:
  use: [FILE]
  # Earlier commits have these protocols of gRPC. They now come from its packages.
  ignore: [grpc]
