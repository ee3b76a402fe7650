global:
  scrape_interval: 15s
  evaluation_interval: 15s

# Add an "alerting" section with your Alertmanager to have these alerts delivered.
rule_files:
  - /etc/rpp-alerts/alerts.yml

scrape_configs:
  - job_name: rpp # alerts and dashboards select on this name
    scheme: https
    tls_config:
      server_name: prod.rpp.internal # RPP_CLUSTER of voters.yaml, then .rpp.internal
      ca_file: /var/lib/rpp/auditor/identity/ca.crt
      cert_file: /var/lib/rpp/auditor/identity/node.crt
      key_file: /var/lib/rpp/auditor/identity/node.key
    kubernetes_sd_configs:
      - role: pod
        namespaces: {names: [rpp]}
    relabel_configs:
      - source_labels: [__meta_kubernetes_pod_label_app, __meta_kubernetes_pod_container_port_name, __meta_kubernetes_pod_phase]
        regex: rpp-(voter|worker);api;Running
        action: keep
      - source_labels: [__meta_kubernetes_pod_name]
        target_label: instance
