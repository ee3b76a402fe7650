package metrics

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// retention describes for how long the cluster keeps proofs.
type retention struct{ seconds, finished *prometheus.GaugeVec }

func (m *Metrics) newRetention() retention {
	return retention{
		seconds: m.gauges("rpp_cluster_retention_seconds",
			"How long proofs are kept. 'wanted' is the value that a command or this voter's file asks for, and 'applied' is the cluster's value. "+
				"'expected' is shorter if the limit on finished jobs will delete proofs earlier. Voters export it while they have a leader.", "kind"),
		finished: m.gauges("rpp_cluster_finished_jobs_fraction",
			"Finished jobs divided by their limit. At 1, the oldest jobs are deleted early. Voters export it while they have a leader."),
	}
}

// SetRetention sets the retention that was asked for, that applies and that can be expected, and the used part of the
// limit on finished jobs.
func (m *Metrics) SetRetention(wanted, applied, expected time.Duration, finished float64) {
	m.retention.seconds.WithLabelValues("wanted").Set(wanted.Seconds())
	m.retention.seconds.WithLabelValues("applied").Set(applied.Seconds())
	m.retention.seconds.WithLabelValues("expected").Set(expected.Seconds())
	m.retention.finished.WithLabelValues().Set(finished)
}
