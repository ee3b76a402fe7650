package backup

import (
	"encoding/hex"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/identity"
)

// Loss counts what a restore discards, because the cluster has it and the backup does not.
type Loss struct {
	Jobs       int
	Unfinished int // of the Jobs
	Proofs     int // including those of jobs that were unfinished in the backup
	// Unfetched counts the Proofs that are not known to have been fetched. The cluster records that only for the
	// proofs of registered circuits.
	Unfetched int
	Circuits  int
}

func lossOf(backup, present *fsm.State) (l Loss) {
	for j := range present.AllJobs() {
		old, known := backup.Job(j.ID)
		if !known {
			l.Jobs++
		}
		if !known && j.Live() {
			l.Unfinished++
		}
		if j.State == fsm.Released && (!known || old.State != fsm.Released) {
			l.Proofs++
			if !j.Fetched {
				l.Unfetched++
			}
		}
	}
	kept := map[[2]string]bool{}
	for _, c := range backup.Circuits("") {
		kept[[2]string{c.Tenant, c.Fingerprint.String()}] = true
	}
	for _, c := range present.Circuits("") {
		if !kept[[2]string{c.Tenant, c.Fingerprint.String()}] {
			l.Circuits++
		}
	}
	return l
}

// Plan says what restoring a backup does to a cluster. The leader and the client compute it in the same way.
type Plan struct {
	// Foreign is true if the backup comes from another cluster with the same name.
	Foreign bool
	// Root and ClusterRoot identify the newest root of the backup and of the cluster. Root is empty for an old backup.
	Root, ClusterRoot string
	Loss              Loss

	// Only Client.Plan sets the following fields.
	Extension fsm.Extension // of the returning proofs that would expire at once
	Absent    int           // the backup's released jobs whose proof is neither in the file nor in the cluster
}

// NewPlan compares the state of a backup with a cluster's present state and root keys.
func NewPlan(backup, present *fsm.State, roots []fsm.RootKey) *Plan {
	return &Plan{Foreign: !backup.SameCluster(present, roots), Root: RootID(backup.Roots()), ClusterRoot: RootID(roots), Loss: lossOf(backup, present)}
}

// RootID abbreviates the ID of the newest of a cluster's roots. It is empty if there are no roots.
func RootID(roots []fsm.RootKey) string {
	if len(roots) == 0 {
		return ""
	}
	id := identity.NodeIDOf(roots[0][:])
	return hex.EncodeToString(id[:8])
}

// CheckOrigin refuses to discard anything for the backup of another cluster, unless the operator has allowed that.
func (p *Plan) CheckOrigin(otherCluster bool) error {
	if !p.Foreign || otherCluster || p.Loss == (Loss{}) {
		return nil
	}
	why := "none of its voters has ever been a member of this cluster"
	if p.Root != "" {
		why = "its root is " + p.Root + ", but this cluster's root is " + p.ClusterRoot
	}
	refusal := fault.New(fault.CodeWrongCluster, "the backup belongs to another cluster with the same name: %s", why)
	refusal.Remedy = "use a backup of this cluster, or add --other-cluster to replace this cluster's jobs with that cluster's jobs"
	return refusal
}

// Succeed prepares the state of the backup to replace the present state.
func (p *Plan) Succeed(backup, present *fsm.State) error {
	succeed := backup.Succeed
	if p.Foreign {
		succeed = backup.SucceedForeign
	}
	if refused := succeed(present); refused != nil {
		return refused
	}
	return nil
}

// Returning returns a function that reports whether a proof is new to the present state, so that it needs an extension.
func Returning(present *fsm.State) func(fsm.JobID) bool {
	return func(id fsm.JobID) bool {
		r, ok := present.JobReference(id)
		return !ok || r.Kind != fsm.ProofArtifact
	}
}

// predict adds what the leader does with the proofs that the present state lacks.
func (p *Plan) predict(r *Report, present *fsm.State) error {
	next, err := decodeState(r.file.State) // Succeed changes the state.
	if err != nil {
		return err
	}
	if err := p.Succeed(next, present); err != nil {
		return err
	}
	intact, returning := r.IntactProofs(), Returning(present)
	next.JobReferences(func(id fsm.JobID, file fsm.Reference) {
		if file.Kind == fsm.ProofArtifact && intact[id] == nil && returning(id) {
			p.Absent++
		}
	})
	p.Extension = next.ExtendExpired(func(id fsm.JobID) bool { return intact[id] != nil && returning(id) })
	return nil
}

// withoutExtension adapts the plan to a leader of 0.7.0 or earlier, under which the expired proofs go at once. It
// refuses a restore that would discard jobs and leave no proof.
func (p *Plan) withoutExtension(r *Report, nowMS int64) error {
	p.Extension.UntilMS = nowMS
	if due := len(p.Extension.Jobs); due == 0 || p.Loss.Jobs == 0 || due < len(r.IntactProofs())+r.LeftOut {
		return nil
	}
	refusal := fault.New(fault.CodeBackup, "every proof in the backup is past its retention, and the leader's release would delete them again at once")
	refusal.Remedy = "get the proofs with 'rpp-node cluster extract-backup', or upgrade the voters before the restore"
	return refusal
}
