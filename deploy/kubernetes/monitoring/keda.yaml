# Scales the workers with KEDA, in place of adapter.yaml and ../autoscaling.yaml. No kustomization lists this file;
# docs/operate/kubernetes.md has the steps. The query is that of adapter-rules.yml.
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata: {name: rpp-worker, namespace: rpp}
spec:
  scaleTargetRef: {name: rpp-worker}
  minReplicaCount: 2
  maxReplicaCount: 20
  advanced:
    horizontalPodAutoscalerConfig:
      behavior:
        scaleUp:
          stabilizationWindowSeconds: 30
          policies: [{type: Percent, value: 100, periodSeconds: 60}]
        scaleDown:
          stabilizationWindowSeconds: 600
          policies: [{type: Pods, value: 1, periodSeconds: 60}]
  triggers:
    - type: prometheus
      metricType: AverageValue
      metadata:
        serverAddress: http://rpp-prometheus.rpp.svc:9090
        query: 5 * floor(1.1 * ceil(clamp_min(clamp_max(max(rpp_cluster_waiting_work_seconds{job="rpp"}), 5 * scalar(sum(rpp_cluster_queue_jobs{job="rpp"}))) + 5 * (max(rpp_cluster_busy_workers{job="rpp"}) or vector(0)), 5 * scalar(max(rpp_cluster_needed_workers{job="rpp"}) or vector(0))) / 5))
        threshold: "5"
        ignoreNullValues: "false" # Without the metric, the number of workers does not change.
---
# KEDA's operator queries Prometheus. Change the namespace if you have installed KEDA elsewhere.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: rpp-prometheus-keda, namespace: rpp}
spec:
  podSelector:
    matchLabels: {app: rpp-prometheus}
  ingress:
    - from:
        - namespaceSelector:
            matchLabels: {kubernetes.io/metadata.name: keda}
