# Generates the code of the Go example: `npm run generate --workspace @windlass/lock-client`.
version: v2
clean: true
inputs:
  - directory: ../../../proto
    paths: [../../../proto/windlass/lock/v1/lock.proto]
plugins:
  - local: [go, run, google.golang.org/protobuf/cmd/protoc-gen-go@v1.36.12]
    out: examples/go/gen
    opt: &package
      - module=example.com/windlass/locks/gen
      - Mwindlass/lock/v1/lock.proto=example.com/windlass/locks/gen/lockv1
  - local: [go, run, google.golang.org/grpc/cmd/protoc-gen-go-grpc@v1.6.2]
    out: examples/go/gen
    opt: *package
