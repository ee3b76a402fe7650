package consensustest

import (
	"slices"

	"rpp-node/prover/circuit/circuittest"
	"rpp-node/prover/circuit/consensus/internal/tables"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/field"
)

// listLies publish other lists than the rows have.
func listLies() []lie {
	lies := []lie{
		{
			name: "the public values claim one more vote", caught: "table vote",
			bound: func(s *tables.Assignment) {
				i := slices.IndexFunc(s.Set(), func(r tables.Row) bool { return r.Real != 0 && r.Voted == 0 })
				at := tables.PublicVoters + i%tables.VoterWords
				publish(at, gadget.Field.Add(s.Publics[at], num(1<<(i/tables.VoterWords))))(s)
			},
		},
		{
			name: "voters from the beginning", caught: "table vote",
			tallied: func(s *tables.Assignment) {
				s.Tally(0, tables.Tally{Voters: [tables.VoterWords]field.Elem{absent: num(2)}})
			},
		},
		{
			name: "voters from nowhere", caught: "table vote",
			tallied: func(s *tables.Assignment) {
				t := s.Rows[5].Before
				t.Voters[absent] = gadget.Field.Add(t.Voters[absent], one)
				s.Tally(5, t)
			},
		},
		{
			name: "two signatures are swapped", caught: "bus feed",
			bound: rewrite(tables.MessageSignatures, tables.PublicSignatures, func(m *gadget.Message) {
				m.Blocks[0], m.Blocks[1] = m.Blocks[1], m.Blocks[0]
			}),
		},
		{
			name: "a signature is left out", caught: "bus feed",
			bound: rewrite(tables.MessageSignatures, tables.PublicSignatures, func(m *gadget.Message) {
				m.Blocks = m.Blocks[1:]
				m.Length -= gadget.Rate
			}),
		},
		{
			name: "roots taken for commitments", caught: "bus hash",
			bound: rewrite(tables.MessageReputation, tables.PublicReputation, func(m *gadget.Message) { m.Domain = tables.Commitments }),
		},
	}
	for _, l := range []struct {
		name    string
		message uint64
		public  int
		places  func(s *tables.Assignment) []tables.Row
	}{
		{"commitment", tables.MessageCommitments, tables.PublicWitnesses, (*tables.Assignment).Commitments},
		{"root", tables.MessageReputation, tables.PublicReputation, (*tables.Assignment).Roots},
	} {
		lies = append(lies,
			lie{
				name: "another " + l.name, caught: "bus feed",
				bound: rewrite(l.message, l.public, func(m *gadget.Message) { m.Blocks[1] = circuittest.Foreign() }),
			},
			lie{
				name: "a " + l.name + " less", caught: "bus feed",
				bound: rewrite(l.message, l.public, func(m *gadget.Message) {
					m.Blocks = m.Blocks[:len(m.Blocks)-1]
					m.Length -= gadget.Rate
				}),
			},
			lie{
				name: "another digest for a " + l.name, caught: "bus hash",
				bound: func(s *tables.Assignment) { d := circuittest.Foreign(); publish(l.public, d[:]...)(s) },
			},
			lie{
				name: "a " + l.name + " after a free place", caught: "table vote",
				filled: func(s *tables.Assignment) { l.places(s)[1].Real = 0 },
				bound:  func(s *tables.Assignment) {},
			},
			lie{
				name: "a " + l.name + " that counts for two", caught: "table vote",
				filled: func(s *tables.Assignment) { clearList(l.places(s)); l.places(s)[0].Real = num(2) },
				bound:  rewrite(l.message, l.public, func(m *gadget.Message) { m.Length = 2 * gadget.Rate }),
			})
		lies = append(lies, each(gadget.DigestLen, "a "+l.name+" in an empty list", func(i int) lie {
			return lie{
				caught: "table vote",
				filled: func(s *tables.Assignment) { clearList(l.places(s)); l.places(s)[0].Entry[i] = one },
				bound:  rewrite(l.message, l.public, func(m *gadget.Message) { m.Blocks[0][i] = one }),
			}
		})...)
	}
	return lies
}

// clearList empties a list.
func clearList(places []tables.Row) {
	for i := range places {
		places[i].Real, places[i].Entry = 0, gadget.Digest{}
	}
}
