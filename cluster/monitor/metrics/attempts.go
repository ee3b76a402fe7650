package metrics

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"rpp-node/cluster/state/jobspec"
)

// attempts is what the workers have reported to this node as the leader. It covers the workers that nobody scrapes.
type attempts struct {
	latency, bytes         *prometheus.HistogramVec
	failures               *prometheus.CounterVec
	lastSuccess, lastError *prometheus.GaugeVec
}

func (m *Metrics) newAttempts(voter bool) attempts {
	a := attempts{
		latency: m.histograms("rpp_cluster_proof_latency_ms",
			"Proving time in milliseconds, as the workers have reported it to this voter as the leader.", provingMillis, "proof"),
		bytes: m.histograms("rpp_cluster_proof_bytes",
			"Size of the proofs that the workers have reported to this voter as the leader.", proofBytes, "proof"),
		failures: m.counters("rpp_cluster_proof_failures_total",
			"Number of failed attempts that the workers have reported to this voter as the leader, by reason.", "proof", "reason"),
		lastSuccess: m.gauges("rpp_cluster_proof_last_success_ms",
			"Time of the last report of a proof, in Unix milliseconds. It is 0 if there was none, or if this voter is not the leader."),
		lastError: m.gauges("rpp_cluster_proof_last_error_ms",
			"Time of the last report of a failed attempt, like rpp_cluster_proof_last_success_ms. Invalid witnesses and users' own circuits are not counted."),
	}
	if !voter {
		return a
	}
	for _, f := range families {
		a.latency.WithLabelValues(f)
		a.bytes.WithLabelValues(f)
		for _, reason := range failures {
			a.failures.WithLabelValues(f, reason)
		}
	}
	a.forgetTimes()
	return a
}

// forgetTimes keeps a former leader's last failure from outlasting the successes that only a later leader has seen.
func (a attempts) forgetTimes() {
	a.lastSuccess.WithLabelValues().Set(0)
	a.lastError.WithLabelValues().Set(0)
}

// ProofReported counts a proof that a worker has reported to the leader.
func (m *Metrics) ProofReported(at time.Time, family string, took time.Duration, bytes int) {
	f := families.of(family)
	m.attempts.latency.WithLabelValues(f).Observe(millis(took))
	m.attempts.bytes.WithLabelValues(f).Observe(float64(bytes))
	m.attempts.lastSuccess.WithLabelValues().Set(float64(at.UnixMilli()))
}

// FailureReported counts a failed attempt that a worker has reported to the leader.
func (m *Metrics) FailureReported(at time.Time, family, reason string) {
	r := failures.of(reason)
	m.attempts.failures.WithLabelValues(families.of(family), r).Inc()
	if isProversFault(family, r) {
		m.attempts.lastError.WithLabelValues().Set(float64(at.UnixMilli()))
	}
}

// isProversFault is false for a wrong witness, and for a tenant's own circuit, which can fail for reasons of its own.
func isProversFault(family, reason string) bool {
	return reason != invalidWitness && !jobspec.KindOfFamily(family).Untrusted
}
