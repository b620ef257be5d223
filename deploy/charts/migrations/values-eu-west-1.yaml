# An example of one region's release:
#   helm upgrade --install windlass-migrations deploy/charts/migrations -n windlass -f deploy/charts/migrations/values-eu-west-1.yaml
global:
  imageRegistry: registry.example.com
region: eu-west-1
secrets:
  DATABASE_URL: { secret: windlass-database-owner-eu-west-1, key: url }
  APPS_DATABASE_URL: { secret: windlass-database-eu-west-1, key: url }
files:
  DATABASE_TLS_CA_FILE: { configMap: postgresql-ca, key: ca.crt }
