# Lets ../kubernetes/monitoring use alerts.yml.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
configMapGenerator:
  - name: rpp-alerts
    namespace: rpp
    files: [alerts.yml]
