//go:build linux

package process

import "time"

// retentionIsLimited lengthens the retention, and then lets the finished jobs of the earlier causes reach their limit.
func (w *watched) retentionIsLimited() {
	const retention = 90 * 24 * 3600
	leader := w.leader()
	w.operate("cluster", "settings", "set", "store.keep_proofs", "90d")
	w.expect(
		w.is(leader, `rpp_cluster_retention_seconds{kind="wanted"}`, retention), w.is(leader, `rpp_cluster_retention_seconds{kind="applied"}`, retention),
		w.is(leader, `rpp_cluster_retention_seconds{kind="expected"}`, retention), w.within(leader, "rpp_cluster_finished_jobs_fraction", 1e-9, 0.1),
		w.logs(1, "a cluster setting has changed", "key=store.keep_proofs"),
	)
	w.prometheus.raises(func() { w.switchOn("many-finished-jobs") }, "RppRetentionLimited")
	w.expect(
		w.is(leader, "rpp_cluster_finished_jobs_fraction", 1),
		w.within(leader, `rpp_cluster_retention_seconds{kind="expected"}`, 0, time.Hour.Seconds()),
	)
	w.switchOff("many-finished-jobs")
}
