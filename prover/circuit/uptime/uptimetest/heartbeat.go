package uptimetest

import (
	"fmt"

	"rpp-node/prover/chain/header"
	"rpp-node/prover/chain/signature"
	"rpp-node/prover/chain/validator"
	"rpp-node/prover/circuit/circuittest"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/circuit/gadget/path"
	"rpp-node/prover/circuit/gadget/xmss"
	"rpp-node/prover/circuit/uptime/internal/scene"
	"rpp-node/prover/circuit/uptime/internal/tables"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// headerLies anchor a heartbeat in a header that the chain does not have.
func headerLies() []lie {
	second := func(change func(h *tables.Heartbeat)) func(*scene.Scene) {
		return func(s *scene.Scene) {
			h := &s.Input.Windows[0].Heartbeats[1]
			change(h)
			resign(s, h)
		}
	}
	return []lie{
		{
			name: "a header that nobody made", caught: "bus path",
			scene: second(func(h *tables.Heartbeat) { h.Header = circuittest.Foreign() }),
		},
		{
			name: "a header with a time of choice", caught: "bus path",
			scene: second(func(h *tables.Heartbeat) { h.Time++ }),
		},
		{
			name: "a header that is not the anchor's", caught: "bus feed",
			rendered: func(traces []matrix.Matrix) { bump(&traces[tables.TableBeat].Row(2)[0]) },
		},
		{
			name: "a header of another chain", caught: "bus path",
			scene: func(s *scene.Scene) { s.Input.Chain++; circuittest.Must("sign", s.Sign()) },
		},
		{
			name: "another chain, in public only", caught: "bus feed",
			bound: publish(tables.PublicChain, num(4)),
		},
		{
			name: "another accumulator", caught: "bus path",
			bound: func(s *tables.Assignment) { d := circuittest.Foreign(); publish(tables.PublicAccumulator, d[:]...)(s) },
		},
		{
			name: "an old anchor for a new header", caught: "bus hash",
			bound: func(s *tables.Assignment) {
				s.Rows[2].Anchor, s.Rows[2].Heartbeat = s.Rows[1].Anchor, s.Rows[1].Heartbeat
				s.Settle()
			},
		},
	}
}

// validatorLies use what another validator signed.
func validatorLies() []lie {
	var key gadget.Digest // of the stranger
	var strange matrix.Matrix
	all := func(s *scene.Scene) {
		s.Keys[0] = stranger(s)
		circuittest.Must("sign", s.Sign())
		key = s.Keys[0].Public()
	}
	under := func(s *tables.Assignment) {
		for i := range s.Rows {
			s.Rows[i].Key = key
		}
	}
	return []lie{
		{
			name: "a heartbeat that a stranger signed", caught: "bus chains",
			scene: func(s *scene.Scene) {
				h := &s.Input.Windows[0].Heartbeats[1]
				circuittest.Must("sign", s.SignWith(stranger(s), h, h.Signature.Leaf))
			},
		},
		{
			name: "a salt that the message was not encoded with", caught: "bus perm",
			rendered: func(traces []matrix.Matrix) {
				row := traces[tables.TableBeat].Row(2) // ends with salt and leaf digest
				bump(&row[len(row)-gadget.DigestLen-1])
			},
		},
		{
			name: "a salt that the signature was not made with", caught: "bus path",
			scene: func(s *scene.Scene) {
				h := &s.Input.Windows[0].Heartbeats[1]
				anchor := header.Anchor{Header: h.Header, Chain: s.Input.Chain, Time: h.Time}
				for ok := false; !ok; {
					bump(&h.Signature.Salt[0])
					_, ok = signature.Encode(h.Signature.Digest(s.Input.Windows[0].Key, anchor.Leaf()))
				}
			},
		},
		{
			name: "chains that a stranger walked", caught: "bus chains",
			scene:    func(s *scene.Scene) { strange = walked(s) },
			rendered: func(traces []matrix.Matrix) { traces[tables.TableChains] = strange },
		},
		{
			name: "a heartbeat under a stranger's key", caught: "table beat",
			scene: func(s *scene.Scene) {
				h := &s.Input.Windows[0].Heartbeats[1]
				circuittest.Must("sign", s.SignWith(stranger(s), h, h.Signature.Leaf))
				key = stranger(s).Public()
			},
			filled: func(s *tables.Assignment) { s.Rows[2].Key = key },
		},
		{
			name: "all heartbeats under a stranger's key", caught: "table beat",
			scene:  all,
			filled: under,
			bound:  func(s *tables.Assignment) { publish(tables.PublicKey, s.Input.Windows[0].Key[:]...)(s) },
		},
		{
			name: "all heartbeats under a stranger's key, in a batch", caught: "bus feed", variant: batch,
			scene:  all,
			filled: func(s *tables.Assignment) { under(&tables.Assignment{Rows: s.Rows[:4]}) },
			bound: func(s *tables.Assignment) {
				circuittest.Message(s.Messages, s.Size.List()).Blocks[1] = s.Input.Windows[0].Key
				relist(s)
			},
		},
	}
}

// walked is the trace of chains in which a stranger signs the second heartbeat.
func walked(s *scene.Scene) matrix.Matrix {
	var bytes gadget.Bytes
	var paths path.Recorder
	r := xmss.Recorder{P2: gadget.NewPermutations(), Bytes: &bytes, Paths: &paths}
	row := make([]field.Elem, xmss.Width)
	for i, h := range s.Input.Windows[0].Heartbeats {
		anchor, key := header.Anchor{Header: h.Header, Chain: s.Input.Chain, Time: h.Time}, s.Keys[0]
		if i == 1 {
			key = stranger(s)
			circuittest.Must("sign", s.SignWith(key, &h, h.Signature.Leaf))
		}
		r.Fill(row, 0, key.Public(), anchor.Leaf(), &h.Signature)
	}
	m, err := r.Trace(tables.UptimeSize{Windows: 1, Rows: 4}.LogHeights()[tables.TableChains])
	circuittest.Must("chains", err)
	return m
}

// bump adds one to a cell.
func bump(v *field.Elem) { *v = gadget.Field.Add(*v, one) }

// slotLies take the leaf of another time or duty.
func slotLies() []lie {
	late := func(p *scene.Scenario) { p.Slot = validator.SlotsPerEpoch - 2 } // the third is the next epoch's first
	leaf := func(leafOf func(slot uint16) uint32) func(*scene.Scene) {
		return func(s *scene.Scene) {
			h := &s.Input.Windows[0].Heartbeats[1]
			circuittest.Must("sign", s.SignWith(s.Keys[0], h, leafOf(h.Slot)))
		}
	}
	lies := []lie{
		{
			name: "the leaf of the next slot", caught: "bus path",
			scene: leaf(func(slot uint16) uint32 { return validator.LeafOf(slot+1, validator.DutyHeartbeat) }),
		},
		{
			name: "the leaf of a vote", caught: "bus path",
			scene: leaf(func(slot uint16) uint32 { return validator.LeafOf(slot, validator.DutyVote) }),
		},
		{
			name: "a slot past the epoch's end", caught: "bus range8",
			scenario: late,
		},
		{
			name: "another epoch, in public only", caught: "bus path",
			bound: publish(tables.PublicEpoch, num(3001)),
		},
	}
	for i, digit := range []uint64{8, 4, 2} {
		lies = append(lies, lie{
			name: fmt.Sprintf("a slot past the epoch's end, by digit %d", i), caught: "table beat",
			scenario: late,
			filled: func(s *tables.Assignment) {
				s.Rows[3].Slot = [3]field.Elem{}
				s.Rows[3].Slot[i] = num(digit)
			},
		})
	}
	return lies
}
