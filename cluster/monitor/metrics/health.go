package metrics

import "github.com/prometheus/client_golang/prometheus"

// assessment is the health of this node and of the cluster.
type assessment struct {
	node             prometheus.Gauge
	cluster          *prometheus.GaugeVec
	problems, frozen *prometheus.GaugeVec
	missing, lost    prometheus.Gauge
	refused          *prometheus.CounterVec
	causes           set
}

func (m *Metrics) newAssessment(causes, refusalCodes set) assessment {
	a := assessment{
		node:    m.gauge("rpp_cluster_node_health", "Health of this node: 0 healthy, 1 degraded, 2 unhealthy."),
		cluster: m.gauges("rpp_cluster_health", "Health of the cluster: 0 healthy, 1 degraded, 2 unhealthy. Voters export it."),
		problems: m.gauges("rpp_cluster_problem",
			"Worst level of the cluster's findings, by cause: 0 none, 1 degraded, 2 unhealthy. Voters export it.", "cause"),
		frozen: m.gauges("rpp_cluster_family_frozen", "1 if an incident has frozen the family. Voters export it while they have a leader.", "proof"),
		refused: m.counters("rpp_cluster_submissions_refused_total",
			"Submissions that this node refused as the leader, by error code. A tenant's own mistakes are not counted.", "code"),
		missing: m.gauge("rpp_cluster_files_missing", "Proofs, witnesses, circuits and keys that this voter lacks, except those of the last 10 seconds."),
		lost:    m.gauge("rpp_cluster_files_lost", "Proofs, witnesses and circuits that the cluster lists but no voter has, as seen by this voter."),
		causes:  causes,
	}
	zero(a.refused, refusalCodes)
	return a
}

// SetNodeHealth sets the level of this node's health.
func (m *Metrics) SetNodeHealth(level int) { m.assessment.node.Set(float64(level)) }

// SetClusterHealth sets the level of the cluster's health, and the worst level of each cause.
func (m *Metrics) SetClusterHealth(level int, byCause map[string]int) {
	m.assessment.cluster.WithLabelValues().Set(float64(level))
	worst := map[string]int{}
	for cause, level := range byCause {
		label := m.assessment.causes.of(cause)
		worst[label] = max(worst[label], level)
	}
	for _, label := range append([]string{other}, m.assessment.causes...) {
		m.assessment.problems.WithLabelValues(label).Set(float64(worst[label]))
	}
}

// SetFiles sets the number of files that this voter still has to copy, and the number that no voter has.
func (m *Metrics) SetFiles(missing, lost int) {
	m.assessment.missing.Set(float64(missing))
	m.assessment.lost.Set(float64(lost))
}

// SetFrozen sets whether a family is frozen.
func (m *Metrics) SetFrozen(family string, frozen bool) {
	value := 0.0
	if frozen {
		value = 1
	}
	m.assessment.frozen.WithLabelValues(families.of(family)).Set(value)
}

// SubmissionRefused counts a submission that the cluster refused with an error code.
func (m *Metrics) SubmissionRefused(code string) {
	m.assessment.refused.WithLabelValues(m.outcomes.of(code)).Inc()
}

// ForgetState withdraws the figures that are read from the replicated state, while this voter's copy may be out of date.
// If a starting voter exported its totals of jobs as 0, Prometheus would count all earlier jobs again.
func (m *Metrics) ForgetState() {
	m.queue.jobs.Reset()
	m.totals.forget("jobs")
	m.assessment.frozen.Reset()
	m.members.quarantined.Reset()
	m.aggregations.retained.Reset()
	m.retention.seconds.Reset()
	m.retention.finished.Reset()
	m.tenants.unfinished.Reset()
	m.tenants.stored.Reset()
	m.tenants.limit.Reset()
	m.backupAge.Reset()
}
