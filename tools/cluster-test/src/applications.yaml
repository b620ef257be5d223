# The file that all teams of applications.cluster.test.ts apply.
shared: &app
  terminationGracePeriodSeconds: 1
  resources: { requests: { cpu: 20m } }
items:
  - database: orders
    engine: postgres
    cpu: 500m
    memory: 256Mi
    storage: 1Gi
  # Has psql. Its sidecar serves the secret's value.
  - deployment: web
    <<: *app
    image: ${POSTGRES_IMAGE}
    command: [sleep, "3600"]
    env:
      - name: DATABASE_URL
        database: { name: orders, key: url }
    containers:
      - name: http
        image: ${BUSYBOX_IMAGE}
        command:
          [
            sh,
            -c,
            'mkdir /page; printf %s "${API_KEY}" > /page/index.html; exec httpd -f -p 8080 -h /page',
          ]
        envFrom: [{ secretRef: { name: keys } }]
        readinessProbe: { httpGet: { port: 8080 }, periodSeconds: 2 }
    service: { ports: [{ port: 8080 }] }
  # Uses neither the secret nor the database, so it must never restart.
  - deployment: worker
    <<: *app
    image: ${BUSYBOX_IMAGE}
    command: [sleep, "3600"]
