package backup

import (
	"encoding/hex"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/state/fsm"
)

// RestorePlan says what restoring a backup does to a cluster. The leader and the client compute it in the same way.
type RestorePlan struct {
	// Foreign is true if the backup comes from another cluster with the same name.
	Foreign bool
	// CopiedMS is the time of the recovery that has made a second cluster with the same root, if the backup comes from there.
	CopiedMS int64
	// Root and ClusterRoot identify the newest root of the backup and of the cluster. Root is empty for an old backup.
	Root, ClusterRoot string
	Loss              Loss

	// Only Client.Plan sets the following fields.
	Extension fsm.RetentionExtension // of the returning proofs that would expire at once
	Absent    int                    // the backup's released jobs whose proof is neither in the file nor in the cluster
}

// NewRestorePlan compares the state of a backup with a cluster's present state and root keys.
func NewRestorePlan(backup, present *fsm.State, roots []fsm.RootKey) *RestorePlan {
	p := &RestorePlan{Foreign: !backup.SameCluster(present, roots), Root: RootID(backup.Roots()), ClusterRoot: RootID(roots)}
	p.Loss = lossOf(backup, present, p.Foreign)
	if !p.Foreign && backup.RecoveredMS() > present.RecoveredMS() {
		p.CopiedMS = backup.RecoveredMS()
	}
	return p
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
func (p *RestorePlan) CheckOrigin(otherCluster bool) error {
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

// MergeForRestore prepares the state of the backup to replace the present state.
func (p *RestorePlan) MergeForRestore(backup, present *fsm.State) error {
	merge := backup.MergeForRestore
	if p.Foreign {
		merge = backup.MergeForeignForRestore
	}
	if refused := merge(present); refused != nil {
		return refused
	}
	return nil
}

// Returning returns a function that reports whether a backup's proof may need an extension. It does not if the cluster has
// the proof, and would keep it no longer than the backup says. An earlier extension has moved the present end forward.
func Returning(backup, present *fsm.State) func(fsm.JobID) bool {
	return func(id fsm.JobID) bool {
		old, _ := backup.JobReference(id)
		now, ok := present.JobReference(id)
		return !ok || now.Kind != fsm.ProofArtifact || now.SinceMS > old.SinceMS
	}
}

// predict adds what the leader does with the proofs that the present state lacks.
func (p *RestorePlan) predict(r *Report, present *fsm.State) error {
	next, err := r.file.decode(r.State.Records()) // Merging changes the state.
	if err != nil {
		return err
	}
	if err := p.MergeForRestore(next, present); err != nil {
		return err
	}
	intact, returning := r.IntactProofs(), Returning(next, present)
	absent := map[fsm.JobID]bool{}
	next.JobReferences(func(id fsm.JobID, file fsm.Reference) {
		now, _ := present.JobReference(id)
		if file.Kind == fsm.ProofArtifact && intact[id] == nil && now.Digest != file.Digest {
			absent[id] = true
		}
	})
	p.Absent = len(absent)
	p.Extension = next.ExtendExpired(func(id fsm.JobID) bool { return !absent[id] && returning(id) })
	return nil
}
