# Only the leader reports waiting work; the other nodes report 0. The result is limited to five
# seconds, the autoscaler's target, for each waiting job: one long job needs only one worker.
externalRules:
  - seriesQuery: rpp_cluster_waiting_work_seconds{job="rpp"}
    metricsQuery: clamp_max(max(rpp_cluster_waiting_work_seconds{job="rpp"}), 5 * scalar(sum(rpp_cluster_queue_jobs{job="rpp"})))
    resources: {namespaced: false}
