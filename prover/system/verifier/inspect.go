package verifier

import (
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/codec"
	"rpp-node/prover/system/fri"
)

// InspectProvable checks a proof for a caller that needs what the proof leaves out. It returns the index of each query in
// the tallest committed matrix. It hashes the Merkle trees on the caller's goroutine, with the suites that watch returns
// for those of the system. They must compute the same digests. watch may be nil.
//
// It accepts all heights that the prover allows, including a table that is shorter than the Merkle cap. Nothing binds
// the rows of such a table, so its success does not prove the statement.
func InspectProvable[T field.Element](s *system.System, st *Statement, p *codec.ProofOf[T], watch func(merkle.Suite) merkle.Suite) ([]int, error) {
	if err := checkArguments(s, st, p); err != nil {
		return nil, err
	}
	if !field.Holds[T](s.Ext) {
		return nil, field.ErrElementType
	}
	v := newVerification(s, st, p, &fri.VerifierOf[T]{AllowBelowCap: true})
	if watch != nil {
		v.fri.Suite, v.fri.Folds.Suite = watch(v.fri.Suite), watch(v.fri.Folds.Suite)
	}
	if err := v.run(); err != nil {
		return nil, reject(err)
	}
	again := newVerification(s, st, p, v.fri)
	again.rounds = v.rounds
	claim, err := again.replay()
	if err != nil {
		return nil, reject(err)
	}
	challenges, err := again.fri.Replay(again.t, again.openings(claim.Point.Zeta), &p.FRI)
	if err != nil {
		return nil, reject(err)
	}
	return challenges.Indices, nil
}
