package consensustest

import (
	"rpp-node/prover/chain/vrf"
	"rpp-node/prover/circuit/circuittest"
	"rpp-node/prover/circuit/consensus/internal/tables"
	"rpp-node/prover/circuit/gadget"
)

// outputLies give a voter another VRF output than his.
func outputLies() []lie {
	otherInput := func(rows []tables.Row) {
		input := vrf.Input(circuittest.Foreign(), 700, 2)
		for i := range rows {
			rows[i].Input = input
			if rows[i].Ballot != nil {
				rows[i].Output = vrf.Output(rows[i].Ballot.VRF.Secret, input)
			}
		}
	}
	return []lie{
		{
			name: "two validators swap their outputs", caught: "bus hash",
			filled: func(s *tables.Assignment) { a, b := voted(s); a.Output, b.Output = b.Output, a.Output },
		},
		{
			name: "two validators swap their secrets", caught: "bus path",
			world: func(w *world) {
				a, b := w.ballots()
				a.VRF, b.VRF = b.VRF, a.VRF
			},
		},
		{
			name: "two outputs are swapped in the list", caught: "bus feed",
			bound: rewrite(tables.MessageOutputs, tables.PublicOutputs, func(m *gadget.Message) {
				m.Blocks[0], m.Blocks[1] = m.Blocks[1], m.Blocks[0]
			}),
		},
		{
			name: "a secret that the validator has not committed to", caught: "bus perm",
			filled: func(s *tables.Assignment) {
				r, _ := voted(s)
				b := *r.Ballot
				b.VRF.Secret = circuittest.Foreign()
				r.Ballot, r.Output = &b, vrf.Output(b.VRF.Secret, r.Input)
			},
		},
		{
			name: "the secret of another round", caught: "bus path",
			world: func(w *world) {
				_, p, err := w.voters[0].VRF.Evaluate(w.in.Vote.Slot, w.in.Vote.Round+1, w.in.Randomness)
				circuittest.Must("another round", err)
				w.in.Set[0].Ballot.VRF = *p
			},
			filled: func(s *tables.Assignment) { s.Rows[0].Leaf++ },
		},
		{
			name: "the secret of another slot", caught: "bus path",
			world: func(w *world) {
				_, p, err := w.voters[0].VRF.Evaluate(w.in.Vote.Slot+1, w.in.Vote.Round, w.in.Randomness)
				circuittest.Must("another slot", err)
				w.in.Set[0].Ballot.VRF = *p
			},
			filled: func(s *tables.Assignment) { s.Rows[0].Leaf = vrf.Index(s.Vote.Slot+1, s.Vote.Round) },
		},
		{
			name: "one validator's output for another randomness", caught: "table vote",
			filled: func(s *tables.Assignment) {
				r, _ := voted(s)
				row := []tables.Row{*r}
				otherInput(row)
				*r = row[0]
			},
		},
		{
			name: "all outputs for another randomness", caught: "bus hash",
			filled: func(s *tables.Assignment) { otherInput(s.Rows) },
		},
		{
			name: "the public values name another randomness", caught: "bus feed",
			bound: func(s *tables.Assignment) { d := circuittest.Foreign(); publish(tables.PublicRandomness, d[:]...)(s) },
		},
	}
}
