package metrics

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

func (m *Metrics) newBackupAge() *prometheus.GaugeVec {
	return m.gauges("rpp_cluster_backup_age_seconds",
		"Age of the last complete backup that 'cluster backup' has written without --stale (proofs). The series 'any' also counts "+
			"backups without proofs from older programs. Before the first backup, it is the time since the oldest member joined. Only voters export it.", "contents")
}

// SetBackupAge sets the age of the last backup, and of the last backup with all proofs.
func (m *Metrics) SetBackupAge(last, withProofs time.Duration) {
	m.backupAge.WithLabelValues("any").Set(last.Seconds())
	m.backupAge.WithLabelValues("proofs").Set(withProofs.Seconds())
}
