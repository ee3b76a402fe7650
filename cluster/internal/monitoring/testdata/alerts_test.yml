# Unit tests of deploy/prometheus/alerts.yml: 'promtool test rules' with this file. Each alert
# has to come when it should and not before, and to go.
rule_files:
  - ../../../../deploy/prometheus/alerts.yml
evaluation_interval: 15s
tests:
  # Slow proofs begin after five minutes, and end after ten.
  - interval: 15s
    input_series:
      - series: 'rpp_runtime_proof_generation_latency_ms_bucket{proof="consensus",le="5500"}'
        values: '0x80'
      - series: 'rpp_runtime_proof_generation_latency_ms_bucket{proof="consensus",le="6000"}'
        values: '0x20 1+1x20 21x40'
      - series: 'rpp_runtime_proof_generation_latency_ms_bucket{proof="consensus",le="+Inf"}'
        values: '0x20 1+1x20 21x40'
    alert_rule_test:
      - eval_time: 6m15s
        alertname: RppProvingSlow
        exp_alerts: []
      - eval_time: 7m15s
        alertname: RppProvingSlow
        exp_alerts:
          - exp_labels:
              severity: warning
              proof: consensus
            exp_annotations:
              summary: "consensus proofs are slow"
              description: "The 95th percentile of the proving time of consensus proofs is 5.975k ms. The limit is 5500 ms."
              runbook_url: docs/runbook.md#latency-spike
      - eval_time: 16m
        alertname: RppProvingSlow
        exp_alerts: []
  # Proofs of 5.5 s at most are within the limit.
  - interval: 15s
    input_series:
      - series: 'rpp_runtime_proof_generation_latency_ms_bucket{proof="consensus",le="4000"}'
        values: '0x80'
      - series: 'rpp_runtime_proof_generation_latency_ms_bucket{proof="consensus",le="5500"}'
        values: '0+1x80'
      - series: 'rpp_runtime_proof_generation_latency_ms_bucket{proof="consensus",le="+Inf"}'
        values: '0+1x80'
    alert_rule_test:
      - eval_time: 15m
        alertname: RppProvingSlow
        exp_alerts: []
  # One accepted proof is enough, at once, also if a node had counted it before its first scrape.
  - interval: 15s
    input_series:
      - series: 'rpp_runtime_proof_generation_tamper_unexpected_total{instance="a"}'
        values: '0x20 1x100'
      - series: 'rpp_runtime_proof_generation_tamper_unexpected_total{instance="b"}'
        values: '_x80 1x90'
    alert_rule_test:
      - eval_time: 5m
        alertname: RppTamperedProofAccepted
        exp_alerts: []
      - eval_time: 5m15s
        alertname: RppTamperedProofAccepted
        exp_alerts:
          - exp_labels:
              severity: critical
              instance: a
            exp_annotations:
              summary: "a tampered proof was accepted"
              description: "a has accepted a tampered proof. Do not rely on any proof from that period until the cause is known."
              runbook_url: docs/runbook.md#tamper-acceptance
      - eval_time: 20m15s
        alertname: RppTamperedProofAccepted
        exp_alerts:
          - exp_labels:
              severity: critical
              instance: b
            exp_annotations:
              summary: "a tampered proof was accepted"
              description: "b has accepted a tampered proof. Do not rely on any proof from that period until the cause is known."
              runbook_url: docs/runbook.md#tamper-acceptance
      - eval_time: 40m
        alertname: RppTamperedProofAccepted
        exp_alerts: []
  # One disagreement is enough, at once.
  - interval: 15s
    input_series:
      - series: 'rpp_cluster_verifier_disagreements_total{instance="a"}'
        values: '0x20 1x100'
    alert_rule_test:
      - eval_time: 5m
        alertname: RppVerifiersDisagree
        exp_alerts: []
      - eval_time: 5m15s
        alertname: RppVerifiersDisagree
        exp_alerts:
          - exp_labels:
              severity: critical
              instance: a
            exp_annotations:
              summary: "an aggregation refused a released proof"
              description: "A node of an aggregation refused a proof that the voters had verified. The log of a names the job."
              runbook_url: docs/runbook.md#the-verifiers-disagree
      - eval_time: 25m
        alertname: RppVerifiersDisagree
        exp_alerts: []
  # A failure after the last success; another node succeeds four minutes later.
  - interval: 15s
    input_series:
      - series: 'rpp_runtime_proof_generation_last_error_ms{instance="a"}'
        values: '0x4 2000x60'
      - series: 'rpp_runtime_proof_generation_last_success_ms{instance="a"}'
        values: '1000x64'
      - series: 'rpp_runtime_proof_generation_last_success_ms{instance="b"}'
        values: '0x20 3000x44'
    alert_rule_test:
      - eval_time: 2m15s
        alertname: RppProverFailing
        exp_alerts: []
      - eval_time: 3m15s
        alertname: RppProverFailing
        exp_alerts:
          - exp_labels:
              severity: critical
            exp_annotations:
              summary: "proving is failing"
              description: "The most recent proving attempt in the cluster failed, and no proof has succeeded since."
              runbook_url: docs/runbook.md#prover-failures
      - eval_time: 5m15s
        alertname: RppProverFailing
        exp_alerts: []
  # A failure that a success follows within two minutes.
  - interval: 15s
    input_series:
      - series: 'rpp_runtime_proof_generation_last_error_ms{instance="a"}'
        values: '0x4 2000x60'
      - series: 'rpp_runtime_proof_generation_last_success_ms{instance="b"}'
        values: '1000x8 3000x56'
    alert_rule_test:
      - eval_time: 3m15s
        alertname: RppProverFailing
        exp_alerts: []
      - eval_time: 10m
        alertname: RppProverFailing
        exp_alerts: []
  # A job that no device takes, until it is proved; only the leader knows its age.
  - interval: 15s
    input_series:
      - series: 'rpp_cluster_oldest_unserved_seconds{instance="a"}'
        values: '0+15x30 0x20'
      - series: 'rpp_cluster_oldest_unserved_seconds{instance="b"}'
        values: '0x50'
    alert_rule_test:
      - eval_time: 5m45s
        alertname: RppJobsWait
        exp_alerts: []
      - eval_time: 6m15s
        alertname: RppJobsWait
        exp_alerts:
          - exp_labels:
              severity: warning
            exp_annotations:
              summary: "a job has waited too long for its proof"
              description: "The oldest accepted job without a proof is 6m 15s old."
              runbook_url: docs/runbook.md#jobs-wait
      - eval_time: 8m
        alertname: RppJobsWait
        exp_alerts: []
  # A tenant has queued many long jobs, and the workers prove them.
  - interval: 15s
    input_series:
      - series: 'rpp_cluster_oldest_unproven_seconds{instance="a"}'
        values: '0+15x50'
      - series: 'rpp_cluster_oldest_unserved_seconds{instance="a"}'
        values: '0x50'
    alert_rule_test:
      - eval_time: 10m
        alertname: RppJobsWait
        exp_alerts: []
  # A job needs four workers, and the fourth arrives after 20 minutes.
  - interval: 1m
    input_series:
      - series: 'rpp_cluster_needed_workers{instance="a"}'
        values: '4x30'
      - series: 'rpp_cluster_worker_sessions{instance="a"}'
        values: '3x19 4x10'
      - series: 'rpp_cluster_busy_workers{instance="a"}'
        values: '0x19 4x10'
    alert_rule_test:
      - eval_time: 9m
        alertname: RppTooFewWorkers
        exp_alerts: []
      - eval_time: 11m
        alertname: RppTooFewWorkers
        exp_alerts:
          - exp_labels:
              severity: warning
            exp_annotations:
              summary: "a job needs more workers than the cluster has"
              description: "A job needs 4 workers, but fewer are connected. Add workers, or raise the autoscaler's maximum."
              runbook_url: docs/runbook.md#a-job-needs-more-workers
      - eval_time: 21m
        alertname: RppTooFewWorkers
        exp_alerts: []
  # A node goes away and comes back.
  - interval: 15s
    input_series:
      - series: 'up{job="rpp",instance="a"}'
        values: '1x4 0x12 1x10'
      - series: 'up{job="other",instance="b"}'
        values: '0x30'
    alert_rule_test:
      - eval_time: 2m15s
        alertname: RppNodeUnreachable
        exp_alerts: []
      - eval_time: 3m15s
        alertname: RppNodeUnreachable
        exp_alerts:
          - exp_labels:
              severity: warning
              job: rpp
              instance: a
              cluster: rpp
              node_name: a
            exp_annotations:
              summary: "rpp: a cannot be scraped"
              description: "a is down, or does not accept the client certificate of Prometheus. No other alert can report on this node."
              runbook_url: docs/runbook.md#a-node-is-unreachable
      - eval_time: 5m
        alertname: RppNodeUnreachable
        exp_alerts: []
  # Five voters lose one, then another, and get both back.
  - interval: 15s
    input_series:
      - series: 'rpp_cluster_voters{instance="a"}'
        values: '5x60'
      - series: 'rpp_cluster_voters_alive{instance="a"}'
        values: '5x4 4x12 3x16 5x20'
    alert_rule_test:
      - eval_time: 4m
        alertname: RppQuorumAtRisk
        exp_alerts: []
      - eval_time: 5m15s
        alertname: RppQuorumAtRisk
        exp_alerts: []
      - eval_time: 6m30s
        alertname: RppQuorumAtRisk
        exp_alerts:
          - exp_labels:
              severity: critical
            exp_annotations:
              summary: "the cluster stops if one more voter fails"
              description: "Some voters are down, and only 3 are alive. If another voter fails, no job is accepted or released."
              runbook_url: docs/runbook.md#voters-are-missing
      - eval_time: 9m
        alertname: RppQuorumAtRisk
        exp_alerts: []
  # One voter alone is as it was founded; workers know of no voters.
  - interval: 15s
    input_series:
      - series: 'rpp_cluster_voters{instance="a"}'
        values: '1x40'
      - series: 'rpp_cluster_voters_alive{instance="a"}'
        values: '1x40'
      - series: 'rpp_cluster_voters{instance="w"}'
        values: '0x40'
      - series: 'rpp_cluster_voters_alive{instance="w"}'
        values: '0x40'
    alert_rule_test:
      - eval_time: 8m
        alertname: RppQuorumAtRisk
        exp_alerts: []
  # An election that takes too long.
  - interval: 15s
    input_series:
      - series: 'rpp_cluster_raft_leader{instance="a"}'
        values: '1x4 0x20'
      - series: 'rpp_cluster_raft_leader{instance="b"}'
        values: '0x16 1x8'
    alert_rule_test:
      - eval_time: 2m
        alertname: RppNoLeader
        exp_alerts: []
      - eval_time: 2m15s
        alertname: RppNoLeader
        exp_alerts:
          - exp_labels:
              severity: critical
            exp_annotations:
              summary: "the cluster has no leader"
              description: "No job is accepted or released until a majority of the voters is running and has elected a leader."
              runbook_url: docs/runbook.md#voters-are-missing
      - eval_time: 4m30s
        alertname: RppNoLeader
        exp_alerts: []
  # The leader changes while keys are missing, which does not begin the time anew.
  - interval: 15s
    input_series:
      - series: 'rpp_cluster_key_coverage_ratio{instance="a",proof="state"}'
        values: '0.75x12 stale'
      - series: 'rpp_cluster_key_coverage_ratio{instance="b",proof="state"}'
        values: '_x12 0.75x20 1x10'
      - series: 'rpp_cluster_key_coverage_ratio{instance="a",proof="uptime"}'
        values: '1x12'
    alert_rule_test:
      - eval_time: 4m45s
        alertname: RppKeysMissing
        exp_alerts: []
      - eval_time: 5m
        alertname: RppKeysMissing
        exp_alerts:
          - exp_labels:
              severity: warning
              proof: state
            exp_annotations:
              summary: "some nodes lack the keys of state"
              description: "The key coverage of state is 75%. The first proof takes longer on a node that lacks the keys."
              runbook_url: docs/runbook.md#keys-are-missing
      - eval_time: 9m
        alertname: RppKeysMissing
        exp_alerts: []
  # Two voters report the same lost files.
  - interval: 15s
    input_series:
      - series: 'rpp_cluster_files_lost{instance="a"}'
        values: '3x12 0x10'
      - series: 'rpp_cluster_files_lost{instance="b"}'
        values: '3x12 0x10'
    alert_rule_test:
      - eval_time: 1m45s
        alertname: RppFilesLost
        exp_alerts: []
      - eval_time: 2m
        alertname: RppFilesLost
        exp_alerts:
          - exp_labels:
              severity: critical
            exp_annotations:
              summary: "the cluster has lost files"
              description: "No voter has 3 of the proofs, witnesses and circuits that the cluster lists."
              runbook_url: docs/runbook.md#files-are-lost
      - eval_time: 5m
        alertname: RppFilesLost
        exp_alerts: []
  # A disk of 100 GiB, of which a tenth is kept free.
  - interval: 15s
    input_series:
      - series: 'rpp_cluster_disk_free_bytes{instance="a"}'
        values: '17179869184x4 15032385536x24 32212254720x10'
      - series: 'rpp_cluster_disk_reserve_bytes{instance="a"}'
        values: '10737418240x40'
    alert_rule_test:
      - eval_time: 5m45s
        alertname: RppDiskFilling
        exp_alerts: []
      - eval_time: 6m15s
        alertname: RppDiskFilling
        exp_alerts:
          - exp_labels:
              severity: warning
              instance: a
            exp_annotations:
              summary: "the disk of a is filling up"
              description: "14GiB are free. When the free space falls below the node's reserve, no job is accepted."
              runbook_url: docs/runbook.md#a-disk-fills
      - eval_time: 8m
        alertname: RppDiskFilling
        exp_alerts: []
  # A node's certificate that is renewed too late. Its root has years.
  - interval: 15s
    input_series:
      - series: 'rpp_cluster_certificate_end_seconds{certificate="node",instance="a"}'
        values: '15000x80 115200x20'
      - series: 'rpp_cluster_certificate_end_seconds{certificate="root",instance="a"}'
        values: '315360000x100'
    alert_rule_test:
      - eval_time: 14m
        alertname: RppCertificateEnding
        exp_alerts: []
      - eval_time: 16m
        alertname: RppCertificateEnding
        exp_alerts:
          - exp_labels:
              severity: warning
              certificate: node
              instance: a
            exp_annotations:
              summary: "the node certificate of a expires soon"
              description: "The certificate expires in 3h 54m 0s and has not been renewed."
              runbook_url: docs/runbook.md#a-certificate-ends
      - eval_time: 22m
        alertname: RppCertificateEnding
        exp_alerts: []
  # A backup that comes late. One voter has not learned of it yet, and backups without proofs do not count.
  - interval: 1m
    input_series:
      - series: 'rpp_cluster_backup_age_seconds{contents="proofs",instance="a"}'
        values: '107400+60x29 0+60x30'
      - series: 'rpp_cluster_backup_age_seconds{contents="proofs",instance="b"}'
        values: '107400+60x60'
      - series: 'rpp_cluster_backup_age_seconds{contents="any",instance="a"}'
        values: '0+60x60'
    alert_rule_test:
      - eval_time: 14m
        alertname: RppBackupOverdue
        exp_alerts: []
      - eval_time: 20m
        alertname: RppBackupOverdue
        exp_alerts:
          - exp_labels:
              severity: warning
            exp_annotations:
              summary: "the daily backup is overdue"
              description: "The cluster has had no complete backup for 1d 6h 10m 0s."
              runbook_url: docs/runbook.md#a-backup-is-overdue
      - eval_time: 31m
        alertname: RppBackupOverdue
        exp_alerts: []
  # The rate of jobs becomes too high for the retention.
  - interval: 1m
    input_series:
      - series: 'rpp_cluster_retention_seconds{kind="applied",instance="a"}'
        values: '2592000x20'
      - series: 'rpp_cluster_retention_seconds{kind="expected",instance="a"}'
        values: '2592000x9 2000000x10'
    alert_rule_test:
      - eval_time: 9m
        alertname: RppRetentionLimited
        exp_alerts: []
      - eval_time: 16m
        alertname: RppRetentionLimited
        exp_alerts:
          - exp_labels:
              severity: warning
            exp_annotations:
              summary: "proofs will be deleted early"
              description: "The cluster cannot keep proofs for as long as store.keep_proofs says. 'rpp-node status' shows the reason."
              runbook_url: docs/runbook.md#proofs-will-be-deleted-early
  # A burst brings the finished jobs close to their limit.
  - interval: 1m
    input_series:
      - series: 'rpp_cluster_finished_jobs_fraction{instance="a"}'
        values: '0.1x9 0.85x10'
    alert_rule_test:
      - eval_time: 9m
        alertname: RppRetentionLimited
        exp_alerts: []
      - eval_time: 16m
        alertname: RppRetentionLimited
        exp_alerts:
          - exp_labels:
              severity: warning
            exp_annotations:
              summary: "proofs will be deleted early"
              description: "The cluster cannot keep proofs for as long as store.keep_proofs says. 'rpp-node status' shows the reason."
              runbook_url: docs/runbook.md#proofs-will-be-deleted-early
  # An issuer that has less than sixty days.
  - interval: 15s
    input_series:
      - series: 'rpp_cluster_certificate_end_seconds{certificate="issuer",instance="a"}'
        values: '5000000x40'
      - series: 'rpp_cluster_certificate_end_seconds{certificate="issuer",instance="b"}'
        values: '6000000x40'
    alert_rule_test:
      - eval_time: 4m
        alertname: RppCertificateEnding
        exp_alerts: []
      - eval_time: 5m
        alertname: RppCertificateEnding
        exp_alerts:
          - exp_labels:
              severity: warning
              certificate: issuer
              instance: a
            exp_annotations:
              summary: "the issuer certificate of a expires soon"
              description: "The certificate expires in 57d 20h 48m 20s and has not been renewed."
              runbook_url: docs/runbook.md#a-certificate-ends
  # The last worker goes and comes back. The view of a voter that is cut off does not count.
  - interval: 15s
    input_series:
      - series: 'rpp_cluster_raft_leader{instance="a"}'
        values: '1x60'
      - series: 'rpp_cluster_raft_leader{instance="b"}'
        values: '0x60'
      - series: 'rpp_cluster_problem{instance="a",cause="no-device"}'
        values: '0x4 2x12 0x20'
      - series: 'rpp_cluster_problem{instance="b",cause="no-leader"}'
        values: '2x40'
    alert_rule_test:
      - eval_time: 2m
        alertname: RppClusterUnhealthy
        exp_alerts: []
      - eval_time: 2m30s
        alertname: RppClusterUnhealthy
        exp_alerts:
          - exp_labels:
              severity: critical
              cause: no-device
            exp_annotations:
              summary: "the cluster refuses every job: no-device"
              description: "No valid job is accepted. 'rpp-node status --verbose' shows the details and the remedy."
              runbook_url: docs/runbook.md#the-cluster-refuses-jobs
      - eval_time: 5m
        alertname: RppClusterUnhealthy
        exp_alerts: []
  # A worker lacks its GPU. A frozen family has another alert.
  - interval: 15s
    input_series:
      - series: 'rpp_cluster_raft_leader{instance="a"}'
        values: '1x60'
      - series: 'rpp_cluster_raft_leader{instance="b"}'
        values: '0x60'
      - series: 'rpp_cluster_problem{instance="a",cause="gpu-missing"}'
        values: '1x28 0x20'
      - series: 'rpp_cluster_problem{instance="a",cause="family-frozen"}'
        values: '1x50'
    alert_rule_test:
      - eval_time: 4m45s
        alertname: RppClusterDegraded
        exp_alerts: []
      - eval_time: 5m15s
        alertname: RppClusterDegraded
        exp_alerts:
          - exp_labels:
              severity: warning
              cause: gpu-missing
            exp_annotations:
              summary: "the cluster is degraded: gpu-missing"
              description: "A part of the cluster does not work. 'rpp-node status --verbose' shows the details and the remedy."
              runbook_url: docs/runbook.md#the-cluster-is-degraded
      - eval_time: 8m
        alertname: RppClusterDegraded
        exp_alerts: []
  # A family is frozen, and the incident is lifted.
  - interval: 15s
    input_series:
      - series: 'rpp_cluster_raft_leader{instance="a"}'
        values: '1x60'
      - series: 'rpp_cluster_raft_leader{instance="b"}'
        values: '0x60'
      - series: 'rpp_cluster_family_frozen{instance="a",proof="state"}'
        values: '1x12 0x20'
    alert_rule_test:
      - eval_time: 1m45s
        alertname: RppFamilyFrozen
        exp_alerts: []
      - eval_time: 2m15s
        alertname: RppFamilyFrozen
        exp_alerts:
          - exp_labels:
              severity: warning
              proof: state
            exp_annotations:
              summary: "the family state is frozen"
              description: "The family's jobs are refused until the incident is lifted. 'rpp-node incident list' shows the reason."
              runbook_url: docs/runbook.md#the-cluster-refuses-jobs
      - eval_time: 4m
        alertname: RppFamilyFrozen
        exp_alerts: []
  # One submission is refused.
  - interval: 15s
    input_series:
      - series: 'rpp_cluster_submissions_refused_total{instance="a",code="C306-no-device"}'
        values: '0x4 1x40'
    alert_rule_test:
      - eval_time: 2m
        alertname: RppSubmissionsRefused
        exp_alerts: []
      - eval_time: 2m30s
        alertname: RppSubmissionsRefused
        exp_alerts:
          - exp_labels:
              severity: warning
              code: C306-no-device
            exp_annotations:
              summary: "submissions are refused with C306-no-device"
              description: "The cluster has refused jobs in the last few minutes, and the tenants were not at fault. 'rpp-node status --verbose' shows the details and the remedy."
              runbook_url: docs/runbook.md#the-cluster-refuses-jobs
      - eval_time: 7m
        alertname: RppSubmissionsRefused
        exp_alerts: []
  # A worker has no leader for seven minutes.
  - interval: 15s
    input_series:
      - series: 'rpp_cluster_node_health{instance="w"}'
        values: '2x28 0x20'
    alert_rule_test:
      - eval_time: 4m45s
        alertname: RppNodeUnhealthy
        exp_alerts: []
      - eval_time: 5m15s
        alertname: RppNodeUnhealthy
        exp_alerts:
          - exp_labels:
              severity: warning
              instance: w
            exp_annotations:
              summary: "w is unhealthy"
              description: "The node is running but cannot serve requests. 'rpp-node validator health' on its machine shows the reason."
              runbook_url: docs/runbook.md#the-cluster-is-degraded
      - eval_time: 8m
        alertname: RppNodeUnhealthy
        exp_alerts: []
  # A GPU fails after two minutes, and passes its test a minute later.
  - interval: 15s
    input_series:
      - series: 'rpp_cluster_gpu_set_aside{instance="w",gpu="1"}'
        values: '0x8 1x4 0x40'
    alert_rule_test:
      - eval_time: 2m
        alertname: RppGPUFailing
        exp_alerts: []
      - eval_time: 6m
        alertname: RppGPUFailing
        exp_alerts:
          - exp_labels:
              severity: warning
              instance: w
              gpu: "1"
            exp_annotations:
              summary: "GPU 1 of w has failed"
              description: "The node proves on its CPU until the GPU passes a test. 'rpp-node status --verbose' names the GPU and shows the error."
              runbook_url: docs/runbook.md#a-gpu-is-failing
      - eval_time: 9m
        alertname: RppGPUFailing
        exp_alerts: []
  # A device is quarantined for three minutes.
  - interval: 15s
    input_series:
      - series: 'rpp_cluster_raft_leader{instance="a"}'
        values: '1x40'
      - series: 'rpp_cluster_quarantined{instance="a",kind="device"}'
        values: '1x12 0x20'
      - series: 'rpp_cluster_quarantined{instance="a",kind="node"}'
        values: '0x40'
    alert_rule_test:
      - eval_time: 45s
        alertname: RppDeviceQuarantined
        exp_alerts: []
      - eval_time: 1m15s
        alertname: RppDeviceQuarantined
        exp_alerts:
          - exp_labels:
              severity: warning
              kind: device
            exp_annotations:
              summary: "a device is quarantined"
              description: "It gets no work until an operator lifts the quarantine. 'rpp-node cluster quarantine list' shows the reason."
              runbook_url: docs/runbook.md#a-device-is-quarantined
      - eval_time: 4m
        alertname: RppDeviceQuarantined
        exp_alerts: []
