# What docker-compose.yml adds to its services without WINDLASS_KUBECONFIG: the simulated Kubernetes of `make run`.
services:
  cluster:
    image: windlass/cluster:0.1.0
    pull_policy: build
    build:
      context: ../..
      dockerfile: deploy/compose/cluster.Dockerfile
    environment:
      BIND_ADDRESS: 0.0.0.0
      SERVER_NAME: cluster
    restart: on-failure
    read_only: true
    cap_drop: [ALL]
    security_opt: [no-new-privileges:true]
    stop_grace_period: 60s
    volumes:
      - cluster:/var/lib/windlass
    # The stand-in for KubeDB starts last.
    healthcheck:
      test:
        - CMD
        - bash
        - -c
        - "exec 3<>/dev/tcp/127.0.0.1/8085 && printf 'GET /ready HTTP/1.0\\r\\n\\r\\n' >&3 && head -n 1 <&3 | grep -q ' 200 '"
      interval: 2s
      timeout: 5s
      retries: 150

  app:
    environment:
      # This cluster has no metrics server, and no ingress controller.
      IGNORE_MISSING_METRICS: "true"
      IGNORE_INGRESS_ADDRESS: "true"
      # The stand-in for KubeStash doesn't read this secret.
      BACKUP_ENCRYPTION_SECRET: default/windlass-backups
    depends_on:
      cluster: { condition: service_healthy }
