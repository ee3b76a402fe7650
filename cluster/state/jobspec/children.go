package jobspec

import (
	"fmt"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/definition/spec"
)

// ChildProofs returns the digests of the released proofs of a job's children, in the order of its spec. Only a
// node of an aggregate has children. The leader lists these proofs in a grant, and a voter opens exactly
// these proofs to the holder of the lease.
func ChildProofs(s *fsm.State, j *fsm.Job) ([]fsm.Digest, error) {
	if KindOfJob(&j.Statement).Witness != FromChildren {
		return nil, nil
	}
	sp, err := spec.Decode(j.Spec)
	if err != nil {
		return nil, fmt.Errorf("job %s: %w", j.ID, err)
	}
	var digests []fsm.Digest
	for _, id := range sp.Children {
		child, ok := s.Job(fsm.JobID(id))
		if !ok || child.State != fsm.Released {
			return nil, fault.New(fault.CodeNotReleased, "job %s, a child of job %s, has no released proof", id, j.ID)
		}
		digests = append(digests, child.Release.ProofDigest)
	}
	return digests, nil
}
