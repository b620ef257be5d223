version: 2

# A test checks that Docker Compose and the manifests use the same PostgreSQL image.
multi-ecosystem-groups:
  images:
    schedule: { interval: monthly }

updates:
  - package-ecosystem: npm
    directory: /
    schedule: { interval: weekly }
    cooldown: { default-days: 7 }
    versioning-strategy: increase
    # A package belongs to the first group that matches. Other major updates come one by one.
    groups:
      prisma: { patterns: [prisma, "@prisma/*"] }
      vitest: { patterns: [vitest, "@vitest/*"] }
      protobuf: { patterns: ["@bufbuild/*"] }
      npm: { update-types: [minor, patch] }
    ignore:
      # Update Node.js by hand, together with NODE_VERSION in the Dockerfiles.
      - dependency-name: node
      - dependency-name: node-bin-*
      - dependency-name: node-darwin-*
      - dependency-name: node-linux-*
      - dependency-name: "@types/node"
        update-types: ["version-update:semver-major"]
      # Update it by hand to the version of @prisma/engines-version, which comes with Prisma. A test compares the two.
      - dependency-name: "@prisma/schema-engine-wasm"
      # docker-compose.yml and the manifests name these versions.
      - dependency-name: dynalite
      - dependency-name: kinesis-local

  - package-ecosystem: gomod
    directories:
      - /libs/locks/lock-client/examples/go
      - /tools/bench/peers
      - /tools/check/oasdiff
      - /tools/infra
      - /tools/infra/*
    schedule: { interval: monthly }
    cooldown: { default-days: 7 }
    groups:
      go: { patterns: ["*"] }
    ignore:
      # Update these by hand, together with the `replace` lines of tools/infra/go.mod.
      - dependency-name: k8s.io/*
      - dependency-name: sigs.k8s.io/*
      - dependency-name: go.etcd.io/*
      - dependency-name: helm.sh/*
      # It must match the NATS image in docker-compose.yml and the manifests.
      - dependency-name: github.com/nats-io/nats-server/*

  - package-ecosystem: maven
    directory: /libs/locks/lock-client/examples/java
    schedule: { interval: monthly }
    cooldown: { default-days: 7 }
    groups:
      java: { patterns: ["*"] }

  # The other images are our own, or follow the versions of Node.js and NATS above.
  - package-ecosystem: docker
    directory: /deploy/kubernetes/postgres
    multi-ecosystem-group: images
    patterns: [postgres]
    ignore:
      # A new major version can't read existing volumes.
      - dependency-name: postgres
        update-types: ["version-update:semver-major"]
  - package-ecosystem: docker-compose
    directory: /
    multi-ecosystem-group: images
    patterns: [postgres]
    allow:
      - dependency-name: postgres
    ignore:
      - dependency-name: postgres
        update-types: ["version-update:semver-major"]

  - package-ecosystem: github-actions
    directories: [/, /.github/actions/setup]
    schedule: { interval: monthly }
    cooldown: { default-days: 7 }
    groups:
      actions: { patterns: ["*"] }
