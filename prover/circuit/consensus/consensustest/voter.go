package consensustest

import (
	"slices"

	"rpp-node/prover/chain/signature"
	"rpp-node/prover/circuit/circuittest"
	"rpp-node/prover/circuit/consensus"
	"rpp-node/prover/circuit/consensus/internal/tables"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/gadget/path"
	"rpp-node/prover/circuit/gadget/xmss"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// twiceLies count a validator twice.
func twiceLies() []lie {
	return []lie{
		{
			name: "a vote that counts for two", caught: "table vote",
			filled: func(s *tables.Assignment) { s.Rows[0].Voted = num(2) },
		},
		{
			name: "one validator in two places", caught: "bus hash",
			world: func(w *world) { w.join(free, w.voters[0]) },
			bound: honestSet,
		},
		{
			name: "one validator in the place of another", caught: "bus hash",
			world: func(w *world) { w.join(absent, w.voters[0]) },
			bound: honestSet,
		},
		{
			name: "a signature that is listed twice", caught: "bus feed",
			bound: rewrite(tables.MessageSignatures, tables.PublicSignatures, func(m *gadget.Message) {
				m.Blocks = append(m.Blocks, m.Blocks[0])
				m.Length += gadget.Rate
			}),
		},
		{
			name: "two voters change places in the lists", caught: "table vote",
			tallied: func(s *tables.Assignment) {
				a, b := &s.Rows[0].Before, &s.Rows[1].Before
				a.Count, b.Count = b.Count, a.Count
			},
			bound: func(s *tables.Assignment) {
				swap := func(m *gadget.Message) { m.Blocks[0], m.Blocks[1] = m.Blocks[1], m.Blocks[0] }
				rewrite(tables.MessageSignatures, tables.PublicSignatures, swap)(s)
				rewrite(tables.MessageOutputs, tables.PublicOutputs, swap)(s)
			},
		},
	}
}

// outsiderLies let somebody vote who is not in the set.
func outsiderLies() []lie {
	return []lie{
		{
			name: "an outsider in the place of a validator", caught: "bus hash",
			world: func(w *world) { w.join(absent, w.voter(4*unit)) },
			bound: honestSet,
		},
		{
			name: "an outsider in the free place", caught: "bus hash",
			world: func(w *world) { w.join(free, w.voter(unit)) },
			bound: honestSet,
		},
		{
			name: "an outsider in the free place, who is not there", caught: "table vote",
			world:  func(w *world) { w.join(free, w.voter(unit)) },
			filled: func(s *tables.Assignment) { s.Rows[free].Real = 0 },
		},
		{
			name: "an outsider beside the commitments", caught: "table vote",
			world: func(w *world) { w.join(free, w.voter(unit)) },
			filled: func(s *tables.Assignment) {
				from, to := s.Rows[free], &s.Rows[s.Size.Validators+s.Size.Witnesses-1]
				s.Rows[free].Real, s.Rows[free].Voted = 0, 0
				to.Voted, to.Ballot, to.Record, to.Leaf, to.Commitment, to.Output =
					one, from.Ballot, from.Record, from.Leaf, from.Commitment, from.Output
			},
		},
		{
			name: "an outsider's signature in a validator's name", caught: "bus chains",
			world: func(w *world) {
				b, err := w.voter(1).Cast(&w.in.Vote, w.in.Randomness)
				circuittest.Must("outsider", err)
				w.in.Set[absent].Ballot = w.in.Set[0].Ballot
				w.vote(absent, &w.in.Vote)
				w.in.Set[absent].Ballot.Signature = b.Signature
			},
		},
		{
			name: "an outsider's key in a validator's place", caught: "bus feed",
			world: func(w *world) {
				stranger := w.voter(4 * unit)
				stranger.VRF = w.voters[absent].VRF
				b, err := stranger.Cast(&w.in.Vote, w.in.Randomness)
				circuittest.Must("outsider", err)
				w.in.Set[absent].Ballot, w.in.Set[absent].Key = b, stranger.Record.Key
			},
			bound: honestMessage,
		},
	}
}

// forgedLies show signatures that the validator has not made.
func forgedLies() []lie {
	const voter = 1
	var salt field.Elem
	var strange matrix.Matrix
	return []lie{
		{
			name: "a salt that the message was not encoded with", caught: "bus perm",
			world: func(w *world) { salt = w.in.Set[voter].Ballot.Signature.Salt[0] },
			rendered: func(traces []matrix.Matrix) {
				row := traces[tables.TableVote].Row(voter)
				bump(&row[slices.Index(row, salt)])
			},
		},
		{
			name: "a salt that the signature was not made with", caught: "bus path",
			world: func(w *world) {
				m, message := &w.in.Set[voter], w.in.Vote.Message()
				for ok := false; !ok; {
					bump(&m.Ballot.Signature.Salt[0])
					_, ok = signature.Encode(m.Ballot.Signature.Digest(m.Key, message))
				}
			},
		},
		{
			name: "chains that a stranger walked", caught: "bus chains",
			world:    func(w *world) { strange = walked(w, voter) },
			rendered: func(traces []matrix.Matrix) { traces[tables.TableChains] = strange },
		},
	}
}

// walked is the trace of chains in which a stranger signs what a voter has signed.
func walked(w *world, voter int) matrix.Matrix {
	var bytes gadget.Bytes
	var paths path.Recorder
	r := xmss.Recorder{P2: gadget.NewPermutations(), Bytes: &bytes, Paths: &paths}
	row := make([]field.Elem, xmss.Width)
	for i, m := range w.in.Set {
		if m.Ballot == nil {
			continue
		}
		if i == voter {
			stranger := w.voter(1)
			b, err := stranger.Cast(&w.in.Vote, w.in.Randomness)
			circuittest.Must("stranger", err)
			m = tables.Member{Record: stranger.Record, Ballot: b}
		}
		r.Fill(row, 0, m.Key, w.in.Vote.Message(), &m.Ballot.Signature)
	}
	v, err := consensus.VariantByName(small)
	circuittest.Must("chains", err)
	t, err := r.Trace(consensus.LogHeights(v)[0][tables.TableChains])
	circuittest.Must("chains", err)
	return t
}

// weightLies give a validator more power, or less to those who did not vote.
func weightLies() []lie {
	lies := []lie{
		{
			name: "more power than the set says", caught: "bus feed",
			filled: func(s *tables.Assignment) { _, r := voted(s); r.Power = tables.BytesOf(5 * unit) },
		},
		{
			name: "a voter of more power in the set", caught: "bus hash",
			world: func(w *world) { w.in.Set[1].Power += unit },
			bound: honestSet,
		},
		{
			name: "a byte that is none", caught: "bus range8",
			filled: func(s *tables.Assignment) {
				p := &s.Rows[1].Power
				p[0], p[1] = gadget.Field.Add(p[0], num(1<<8)), gadget.Field.Sub(p[1], one)
			},
		},
	}
	for _, from := range []struct {
		name string
		row  int
	}{{"the beginning", 0}, {"nowhere", 5}} {
		lies = append(lies, each(gadget.LimbsU64, "support from "+from.name, func(i int) lie {
			return lie{caught: "table vote", tallied: jump(from.row, func(t *tables.Tally) { bump(&t.Support[i]) })}
		})...)
		lies = append(lies, each(gadget.LimbsU64, "power that is lost from "+from.name, func(i int) lie {
			return lie{caught: "table vote", tallied: jump(from.row, func(t *tables.Tally) { t.Total[i] = gadget.Field.Sub(t.Total[i], one) })}
		})...)
	}
	return lies
}

// jump changes what the validators before a row make, and all that follows.
func jump(row int, change func(t *tables.Tally)) func(*tables.Assignment) {
	return func(s *tables.Assignment) {
		t := s.Rows[row].Before
		change(&t)
		s.Tally(row, t)
	}
}
