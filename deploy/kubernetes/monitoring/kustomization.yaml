# A Prometheus that scrapes every node, and the adapter that gives the autoscaler its metric.
#   kubectl apply -k deploy/kubernetes/monitoring
# A Kubernetes cluster can have only one provider of external metrics. If yours has one, leave
# adapter.yaml out and give that provider the query in adapter-rules.yml.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [prometheus.yaml, adapter.yaml, ../../prometheus]
configMapGenerator:
  - {name: rpp-prometheus, namespace: rpp, files: [prometheus.yml]}
  - {name: rpp-metrics-adapter, namespace: rpp, files: [adapter-rules.yml]}
images:
  - name: rpp-node # as in ../kustomization.yaml
    newName: rpp-node
    newTag: 0.10.0
