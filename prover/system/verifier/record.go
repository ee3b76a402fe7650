//width:31

package verifier

import (
	"rpp-node/prover/field"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
	"rpp-node/prover/system/codec"
	"rpp-node/prover/system/fri"
)

// Remainder is what Record leaves to its caller: to show that the claims about the committed
// matrices hold at the queries, with Merkle paths, reduced openings and folds.
type Remainder struct {
	Claims []fri.RoundOf[field.E]
	*fri.ChallengesOf[field.E]
}

// Record runs the verifier's transcript on t and its check at ζ on x. It is for a compiler whose t
// and x record what they are asked to do. The values of the system's seed and commitment, of the
// statement and of the proof may then be the compiler's names, which are passed on unread.
// A result without an error is no verdict on a proof.
func Record(s *system.System, st *Statement, p *codec.Proof, t challenger.Transcript, x system.Evaluator[field.E]) (*Remainder, error) {
	if err := checkArguments(s, st, p); err != nil {
		return nil, err
	}
	v := newVerification(s, st, p, &fri.Verifier{})
	v.t, v.Typed = t, v.With(x)
	if err := v.begin(); err != nil {
		return nil, err
	}
	claim, err := v.replay()
	if err != nil {
		return nil, err
	}
	r := &Remainder{Claims: v.openings(claim.Point.Zeta)}
	if r.ChallengesOf, err = v.fri.Replay(t, r.Claims, &p.FRI); err != nil {
		return nil, err
	}
	return r, v.CheckClaim(claim)
}

// CheckShape refuses a proof whose lists do not have the lengths that the system and the heights
// demand. It does not look at the opened rows or at the siblings of Merkle paths.
func CheckShape(s *system.System, st *Statement, p *codec.Proof) error {
	if err := checkArguments(s, st, p); err != nil {
		return err
	}
	v := newVerification(s, st, p, &fri.Verifier{})
	if err := v.begin(); err != nil {
		return reject(err)
	}
	return reject(v.fri.CheckShape(v.openings(field.E{}), &p.FRI))
}
