//go:build linux

package process

import (
	"path/filepath"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

// backupIsOverdue records a backup of two days ago, and then takes one without proofs, which does not count, and a default one.
func (w *watched) backupIsOverdue() {
	const age = 48 * time.Hour
	began := time.Now()
	w.prometheus.raises(func() {
		old := &rppv1.RecordBackupRequest{TakenMs: began.Add(-age).UnixMilli(), AllProofs: true}
		_, err := w.operator.Cluster.RecordBackup(w.ctx, old)
		w.must(err)
	}, "RppBackupOverdue")
	wantAge := func(least time.Duration) {
		slack := (time.Since(began) + watchTimeout).Seconds()
		for _, voter := range w.voters {
			w.expect(w.within(voter, `rpp_cluster_backup_age_seconds{contents="proofs"}`, least.Seconds(), least.Seconds()+slack))
		}
	}
	file := filepath.Join(w.dir, "cluster.backup")
	w.operate("cluster", "backup", "--without-proofs", "-o", file)
	wantAge(age)
	w.operate("cluster", "backup", "-o", file)
	wantAge(0)
	w.expect(w.logs(2, "a backup is complete"))
}
