//go:build linux

package process

import (
	"path/filepath"
	"time"

	"connectrpc.com/connect"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
)

// backupIsOverdue records a backup of two days ago, and then takes one without proofs.
func (w *watched) backupIsOverdue() {
	const age = 48 * time.Hour
	began := time.Now()
	w.prometheus.raises(func() {
		old := &rppv1.RecordBackupRequest{TakenMs: began.Add(-age).UnixMilli(), AllProofs: true}
		_, err := w.operator.Cluster.RecordBackup(w.ctx, connect.NewRequest(old))
		w.must(err)
	}, "RppBackupOverdue")
	w.operate("cluster", "backup", "-o", filepath.Join(w.dir, "cluster.backup"))
	slack := (time.Since(began) + watchTimeout).Seconds()
	for _, voter := range w.voters {
		w.expect(
			w.within(voter, `rpp_cluster_backup_age_seconds{contents="any"}`, 0, slack),
			w.within(voter, `rpp_cluster_backup_age_seconds{contents="proofs"}`, age.Seconds(), age.Seconds()+slack),
		)
	}
	w.expect(w.logs(2, "a backup is complete"))
}
