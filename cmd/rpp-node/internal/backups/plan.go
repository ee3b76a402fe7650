package backups

import (
	"cmp"
	"fmt"
	"io"
	"time"

	"rpp-node/cluster/node/backup"
	"rpp-node/cmd/rpp-node/internal/output"
)

// planResult says what a restore does, before it does that.
type planResult struct {
	Taken        time.Time `json:"backup_of"` // by the cluster's clock
	Root         string    `json:"root_key,omitempty"`
	ClusterRoot  string    `json:"cluster_root_key"`
	OtherCluster bool      `json:"other_cluster"`
	Copied       time.Time `json:"recovered_copy_at,omitzero"` // if the backup comes from a recovered copy of this cluster

	Jobs       int `json:"jobs_discarded"`
	Unfinished int `json:"unfinished_jobs_discarded"`
	Proofs     int `json:"proofs_discarded"`
	Unfetched  int `json:"unfetched_proofs_discarded"`
	Circuits   int `json:"circuits_discarded"`
	Absent     int `json:"proofs_absent"` // in the backup's state, but neither in its file nor in the cluster
	Extension
}

func planResultOf(p *backup.RestorePlan, r *backup.Report) *planResult {
	result := &planResult{
		Taken: time.UnixMilli(r.State.NowMS()).UTC(), Root: p.Root, ClusterRoot: p.ClusterRoot, OtherCluster: p.Foreign,
		Jobs: p.Loss.Jobs, Unfinished: p.Loss.Unfinished, Proofs: p.Loss.Proofs, Unfetched: p.Loss.Unfetched, Circuits: p.Loss.Circuits,
		Absent: p.Absent, Extension: ExtensionOf(p.Extension),
	}
	if p.CopiedMS != 0 {
		result.Copied = time.UnixMilli(p.CopiedMS).UTC()
	}
	return result
}

func (p *planResult) print(w io.Writer) {
	fmt.Fprintf(w, "the backup is %s old, from %s\n", output.Age(max(time.Since(p.Taken), 0)), p.Taken.Format(time.RFC3339))
	origin := "it belongs to this cluster"
	if p.OtherCluster {
		origin = "it belongs to ANOTHER cluster; this cluster's root key is " + p.ClusterRoot
	} else if !p.Copied.IsZero() {
		origin = "it belongs to a COPY of this cluster, which was recovered at " + p.Copied.Format(time.RFC3339)
	}
	fmt.Fprintf(w, "its root key is %s, and %s\n", cmp.Or(p.Root, "not recorded"), origin)
	fmt.Fprintf(w, "the restore discards %s (%d unfinished), %s (%d not known to be fetched) and %s\n",
		output.Count(p.Jobs, "job"), p.Unfinished, output.Count(p.Proofs, "proof"), p.Unfetched, output.Count(p.Circuits, "registered circuit"))
	if p.Absent > 0 {
		fmt.Fprintf(w, "it cannot bring back %s that neither the file nor the cluster has\n", output.Count(p.Absent, "proof"))
	}
	p.Extension.Print(w)
}
