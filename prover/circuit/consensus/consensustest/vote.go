package consensustest

import (
	"rpp-node/prover/chain/validator"
	"rpp-node/prover/circuit/circuittest"
	"rpp-node/prover/circuit/consensus/internal/tables"
	"rpp-node/prover/circuit/gadget"
)

// voteLies use votes for something else. Each field of a vote is lied about in three ways:
// the signatures are taken for those of the other vote; the digest that they sign is taken
// for that of the other vote; the other vote is only published.
func voteLies() []lie {
	var lies []lie
	for _, f := range []struct {
		name   string
		inLeaf bool // the signatures' leaves say it as well, and the table looks there first
		change func(v *validator.Vote)
	}{
		{"block", false, func(v *validator.Vote) { v.Block = circuittest.Foreign() }},
		{"chain", false, func(v *validator.Vote) { v.Chain++ }},
		{"height", false, func(v *validator.Vote) { v.Height++ }},
		{"epoch", false, func(v *validator.Vote) { v.Epoch++ }},
		{"slot", true, func(v *validator.Vote) { v.Slot++ }},
		{"round", true, func(v *validator.Vote) { v.Round++ }},
		{"phase", true, func(v *validator.Vote) { v.Phase = validator.Precommit }},
	} {
		caught := func(bus string) string {
			if f.inLeaf {
				return "table vote"
			}
			return bus
		}
		lies = append(lies,
			lie{
				name: "signatures for another " + f.name, caught: caught("bus chains"),
				world: func(w *world) { f.change(&w.in.Vote) },
			},
			lie{
				name: "a message for another " + f.name, caught: caught("bus hash"),
				filled: func(s *tables.Assignment) { f.change(&s.Vote) },
			},
			lie{
				name: "another " + f.name + ", in public only", caught: caught("bus feed"),
				bound: func(s *tables.Assignment) {
					vote := s.Vote
					f.change(&vote)
					publish(0, vote.Elements()...)(s)
				},
			})
	}
	lies = append(lies, each(gadget.DigestLen, "votes for two messages in one quorum", func(i int) lie {
		other := func(w *world) gadget.Digest { m := w.in.Vote.Message(); bump(&m[i]); return m }
		return lie{
			caught: "table vote",
			world: func(w *world) {
				b, err := w.voters[0].Key.Sign(w.in.Vote.Leaf(), other(w))
				circuittest.Must("another message", err)
				w.in.Set[0].Ballot.Signature = *b
			},
			filled: func(s *tables.Assignment) { bump(&s.Rows[0].Message[i]) },
		}
	})...)
	return append(lies,
		lie{
			name: "a signature with the leaf of another round", caught: "table vote",
			world: func(w *world) {
				b, err := w.voters[0].Key.Sign(w.in.Vote.Leaf()+uint32(validator.Phases), w.in.Vote.Message())
				circuittest.Must("another leaf", err)
				w.in.Set[0].Ballot.Signature = *b
			},
		})
}
