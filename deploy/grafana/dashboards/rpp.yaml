# Copy this file to Grafana's provisioning/dashboards directory. The path below is where the package
# installs the dashboards. In a checkout, they are in docs/dashboards.
apiVersion: 1
providers:
  - name: rpp-node
    folder: rpp-node
    type: file
    options:
      path: /usr/share/doc/rpp-node/dashboards
