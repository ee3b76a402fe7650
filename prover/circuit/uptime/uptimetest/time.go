package uptimetest

import (
	"fmt"
	"slices"

	"rpp-node/prover/chain/header"
	"rpp-node/prover/chain/signature"
	"rpp-node/prover/chain/timetoke"
	"rpp-node/prover/circuit/circuittest"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/uptime/internal/scene"
	"rpp-node/prover/circuit/uptime/internal/tables"
	"rpp-node/prover/field"
)

// gapLies bridge a time in which nothing was signed.
func gapLies() []lie {
	lies := []lie{
		{
			name: "a second too long between two heartbeats", caught: "bus range8",
			scenario: func(p *scene.Scenario) { p.Times[2] = p.Times[1] + timetoke.GapMax + 1 },
		},
		{
			name: "a second too long before the first heartbeat", caught: "bus range8",
			scenario: func(p *scene.Scenario) { p.Windows[0].Proven = p.Times[0] - timetoke.GapMax - 1 },
		},
		{
			name: "an hour between two heartbeats", caught: "bus range8",
			scenario: func(p *scene.Scenario) { p.Times[2] = p.Times[1] + header.Hour },
		},
		{
			name: "a gap of the modulus in seconds", caught: "table beat",
			scenario: func(p *scene.Scenario) { p.Times[2] = p.Times[1] + header.Time(gadget.Field.Modulus()) },
		},
		{
			name: "a gap of the modulus in seconds, forth and back", caught: "table beat",
			scenario: func(p *scene.Scenario) {
				shift(10 * 60)(p) // the second heartbeat, which comes last, is after eleven
				p.Times[2] = p.Times[1] + header.Time(gadget.Field.Modulus())
			},
			scene: func(s *scene.Scene) {
				h := s.Input.Windows[0].Heartbeats
				h[1], h[2] = h[2], h[1]
			},
			// The hour passes on the way back, all the same.
			filled: settled(func(rows []tables.Row) {
				rows[2].Balance = gadget.Field.Add(rows[1].Balance, passed(rows[1], rows[2]))
				rows[3].Balance = gadget.Field.Add(rows[2].Balance, passed(rows[2], rows[3]))
			}),
		},
		{
			name: "the time moves on without a heartbeat", caught: "table beat",
			scene: silent,
			filled: settled(func(rows []tables.Row) {
				rows[3].Time = at(11, 1, 0).Elements()
				rows[3].Balance = num(101)
			}),
		},
		{
			name: "seconds pass without a heartbeat", caught: "table beat",
			scenario: shift(9 * 60), // eleven o'clock has passed
			scene:    silent,
			filled:   settled(func(rows []tables.Row) { rows[3].Time[2] = gadget.Field.Add(rows[3].Time[2], one) }),
		},
		{
			// By itself it would go on to the next heartbeat, half an hour after the last.
			name: "a quarter of an hour passes without a heartbeat, by a part of the hour", caught: "table beat",
			scenario: func(p *scene.Scenario) { p.Times[1] = p.Times[0] + 2*timetoke.GapMax; p.Times = p.Times[:2] },
			filled: settled(func(rows []tables.Row) {
				quarter := gadget.Field.Inv(num(4))
				rows[3] = rows[2]
				rows[2] = rows[1]
				rows[2].Real, rows[2].Heartbeat, rows[2].Slot = 0, nil, rows[0].Slot
				rows[2].Time[1] = gadget.Field.Add(rows[2].Time[1], quarter)
				rows[2].Balance = gadget.Field.Add(rows[2].Balance, quarter)
			}),
		},
		{
			name: "an old heartbeat for a new time", caught: "bus chains",
			scene: silent,
			filled: settled(func(rows []tables.Row) {
				rows[3].Time, rows[3].Balance, rows[3].Real = at(11, 1, 0).Elements(), num(101), one
				rows[3].Header, rows[3].Heartbeat = rows[2].Header, rows[2].Heartbeat
			}),
		},
	}
	for i, weight := range []uint64{215, 430} {
		const digit = 17 // for the second, twice that for the first
		lies = append(lies, lie{
			name: fmt.Sprintf("a gap of two hours, by digit %d", i), caught: "table beat",
			scenario: func(p *scene.Scenario) { p.Times[2] = p.Times[1] + digit*430 },
			filled: func(s *tables.Assignment) {
				s.Rows[2].Gap = [2]field.Elem{}
				s.Rows[2].Gap[i] = num(digit * 430 / weight)
			},
		})
	}
	return lies
}

// silent leaves out the third heartbeat.
func silent(s *scene.Scene) {
	w := &s.Input.Windows[0]
	w.Heartbeats = w.Heartbeats[:2]
}

// passed is by how much the balance grows from one row to another.
func passed(from, to tables.Row) field.Elem {
	f := gadget.Field
	return f.Add(f.Mul(f.Sub(to.Time[0], from.Time[0]), num(23)), f.Sub(to.Time[1], from.Time[1]))
}

// hourLies credit an hour that is not over.
func hourLies() []lie {
	early := func(p *scene.Scenario) { shift(-2 * 60)(p) } // the last heartbeat is at 10:59
	return append(both([]lie{{name: "59 minutes after the hour", caught: "table beat", scenario: early}}), []lie{
		{
			name: "the last heartbeat says it is eleven", caught: "bus path",
			scenario: early,
			scene: func(s *scene.Scene) {
				h := &s.Input.Windows[0].Heartbeats[2]
				h.Time = at(11, 0, 0)
				resign(s, h)
			},
		},
		{
			name: "two hours for one", caught: "table beat",
			filled: func(s *tables.Assignment) { s.Rows[3].Balance = num(102) },
		},
		{
			name: "an hour too early", caught: "table beat",
			filled: settled(func(rows []tables.Row) { rows[2].Balance = num(101) }),
		},
		{
			name: "another end, in public only", caught: "table beat",
			bound: func(s *tables.Assignment) {
				publish(tables.PublicEnd, num(at(12, 0, 0).Hours()), num(2))(s)
			},
		},
		{
			name: "other hours, in public only", caught: "table beat",
			bound: publish(tables.PublicHours, num(2)),
		},
		{
			name: "an hour that the balance does not show", caught: "table beat",
			filled: settled(func(rows []tables.Row) { rows[3].Balance = num(100) }),
		},
	}...)
}

// orderLies go back in time.
func orderLies() []lie {
	return []lie{
		{
			name: "two heartbeats change places", caught: "bus range8",
			scene: func(s *scene.Scene) {
				h := s.Input.Windows[0].Heartbeats
				h[0], h[1] = h[1], h[0]
			},
		},
		{
			name: "a heartbeat before the record's end", caught: "bus range8",
			scenario: func(p *scene.Scenario) { p.Windows[0].Proven = p.Times[0] + 1 },
		},
		{
			name: "back over midnight", caught: "table beat",
			scenario: func(p *scene.Scenario) {
				shift(int(midnight - at(10, 45, 0)))(p) // between the first and the second heartbeat
			},
			scene: func(s *scene.Scene) {
				h := s.Input.Windows[0].Heartbeats
				h[0], h[1] = h[1], h[0]
			},
		},
	}
}

// capLies have more than the cap.
func capLies() []lie {
	full := func(p *scene.Scenario) { p.Windows[0].Balance = timetoke.Cap }
	return []lie{
		{
			name: "one more than the cap", caught: "table beat", scenario: full,
			filled: settled(func(rows []tables.Row) { rows[3].Balance = num(timetoke.Cap + 1) }),
		},
		{
			name: "one more than the cap, with an inverse", caught: "table beat", scenario: full,
			filled: func(s *tables.Assignment) { s.Rows[3].Balance, s.Rows[2].Inverse = num(timetoke.Cap+1), one },
		},
		{
			name: "the balance falls at the cap", caught: "table beat", scenario: full,
			filled: func(s *tables.Assignment) { s.Rows[3].Balance = num(timetoke.Cap - 1) },
		},
	}
}

// decayLies pass midnight for nothing.
func decayLies() []lie {
	over := shift(int(midnight - at(11, 0, 0))) // the third heartbeat is the first after midnight
	var key *signature.Key
	return []lie{
		{
			name: "midnight adds an hour", caught: "table beat", scenario: over,
			filled: settled(func(rows []tables.Row) { rows[3].Balance = num(101) }),
		},
		{
			name: "midnight takes an hour and adds none", caught: "table beat", scenario: over,
			filled: settled(func(rows []tables.Row) { rows[3].Balance = num(99) }),
		},
		{
			name: "midnight is the 24th hour of the day before", caught: "bus path", scenario: over,
			scene: func(s *scene.Scene) { key = s.Keys[0] },
			filled: settled(func(rows []tables.Row) {
				last := &rows[3]
				last.Time[0], last.Time[1], last.Balance = rows[2].Time[0], num(24), num(101)
				chain := gadget.LimbsOfU64(honestChain)
				anchor := gadget.Hash(gadget.Anchor, slices.Concat(last.Header[:], chain[:], last.Time[:]))
				signed, err := key.Sign(last.Heartbeat.Signature.Leaf, anchor)
				circuittest.Must("sign", err)
				last.Heartbeat.Signature = *signed
			}),
		},
	}
}
