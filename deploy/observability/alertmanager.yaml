# An example for Alertmanager: each team gets the alerts for its own deployments and databases.
# Replace the webhooks with your receivers. In their messages, link to {{ .CommonAnnotations.console_url }}.
route:
  # Gets the alerts for Windlass itself, and those of teams without a route.
  receiver: platform
  group_by: [alertname, cluster, region, namespace, kind, name]
  routes:
    - matchers: [team="shop"]
      receiver: shop

receivers:
  - name: platform
    webhook_configs:
      - url: https://hooks.example.com/platform
        send_resolved: true
  - name: shop
    webhook_configs:
      - url: https://hooks.example.com/shop
        send_resolved: true
