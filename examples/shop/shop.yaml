# The whole application. README.md explains how to deploy it.
shared: &app
  image: ghcr.io/acme/shop:${TAG}
  env:
    - name: DATABASE_URL
      database: { name: orders, key: url }
  envFrom: [{ secretRef: { name: shop } }]
  files: [{ path: /etc/shop.toml, from: ./shop.toml }]
  resources: { requests: { cpu: 250m } }
items:
  - database: orders
    engine: postgres
  - deployment: web
    <<: *app
    release: { command: [bin/migrate] }
    readinessProbe: { httpGet: { port: 8080 } }
    service: { ports: [{ port: 8080 }] }
    ingress: { host: "${HOST}" }
    autoscale: { min: 2, max: 10, cpu: 70 }
  - deployment: worker
    <<: *app
    command: [bin/work]
    jobs:
      - { name: nightly, schedule: "0 3 * * *", command: [bin/report] }
