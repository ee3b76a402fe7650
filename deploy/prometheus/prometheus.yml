# Prometheus scrapes every node over its TLS port, as an auditor of the cluster. Create its
# identity once, and renew it every day. docs/operate/monitoring.md has the commands.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

alerting:
  alertmanagers:
    - static_configs:
        - targets: [localhost:9093]

scrape_configs:
  - job_name: rpp # alerts and dashboards select on this name
    scheme: https
    tls_config:
      # The cluster's name followed by .rpp.internal. Every node's certificate is valid for this name.
      server_name: prod.rpp.internal
      ca_file: /var/lib/prometheus/rpp/identity/ca.crt
      cert_file: /var/lib/prometheus/rpp/identity/node.crt
      key_file: /var/lib/prometheus/rpp/identity/node.key
    static_configs:
      # List every voter. The leader counts the proofs of all workers, so the workers of a pool need no entry.
      # A listed worker adds the figures of its machine, its GPUs and its key cache.
      - targets: # host:port of listen.api
          - 10.0.0.1:7400
          - 10.0.0.2:7400
          - 10.0.0.3:7400
          - 10.0.1.1:7400
