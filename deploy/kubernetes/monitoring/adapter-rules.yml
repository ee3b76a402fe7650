# Only the leader reports waiting work; the other nodes report 0. The result is limited to five
# seconds, the autoscaler's target, for each waiting job: one long job needs only one worker.
# Each busy worker adds five seconds, so that the autoscaler keeps it. The result is at least five
# seconds for each needed worker, because a job that fits no single worker needs a whole group.
# Kubernetes ignores a result within 10 % of the current number of workers. So the result is rounded up to whole
# workers, and has a spare worker for every ten. It then exceeds that tolerance whenever a worker is lacking.
externalRules:
  - seriesQuery: rpp_cluster_waiting_work_seconds{job="rpp"}
    metricsQuery: 5 * floor(1.1 * ceil(clamp_min(clamp_max(max(rpp_cluster_waiting_work_seconds{job="rpp"}), 5 * scalar(sum(rpp_cluster_queue_jobs{job="rpp"}))) + 5 * (max(rpp_cluster_busy_workers{job="rpp"}) or vector(0)), 5 * scalar(max(rpp_cluster_needed_workers{job="rpp"}) or vector(0))) / 5))
    resources: {namespaced: false}
