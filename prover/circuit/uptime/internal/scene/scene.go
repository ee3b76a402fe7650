package scene

import (
	"fmt"

	"rpp-node/prover/chain/header"
	"rpp-node/prover/chain/signature"
	"rpp-node/prover/chain/timetoke"
	"rpp-node/prover/chain/validator"
	"rpp-node/prover/circuit/uptime/internal/tables"
	"rpp-node/prover/circuit/witness"
)

// Scenario says what happens.
type Scenario struct {
	Chain   uint64
	Epoch   uint32
	Slot    uint16        // of the first header, in the epoch
	Times   []header.Time // of the headers, one slot after another
	Windows []Window
}

// Window is one validator's part: he signs every header.
type Window struct {
	Proven  header.Time // his record, before
	Balance uint32
}

// Scene is a plan carried out.
type Scene struct {
	Input    *tables.Input
	Keys     []*signature.Key // of the windows' validators
	scenario *Scenario
}

// New carries out a plan. What it leaves open is drawn from random.
func New(scenario *Scenario, random witness.Stream) (*Scene, error) {
	s := &Scene{Input: &tables.Input{Chain: scenario.Chain, Epoch: scenario.Epoch}, scenario: scenario}
	headers := make([]tables.Heartbeat, len(scenario.Times))
	for i, at := range scenario.Times {
		headers[i] = tables.Heartbeat{Slot: scenario.Slot + uint16(i), Time: at, Header: random.Digest()}
	}
	for _, w := range scenario.Windows {
		key, err := s.newKey(random)
		if err != nil {
			return nil, err
		}
		s.Keys = append(s.Keys, key)
		s.Input.Windows = append(s.Input.Windows, tables.Window{
			Key:        key.Public(),
			Record:     timetoke.Record{Address: random.Digest(), Proven: w.Proven, Balance: w.Balance},
			Heartbeats: append([]tables.Heartbeat(nil), headers...),
		})
	}
	if err := s.Anchor(headers); err != nil {
		return nil, err
	}
	if err := s.File(); err != nil {
		return nil, err
	}
	return s, s.Sign()
}

// newKey makes a key that can sign every header.
func (s *Scene) newKey(random witness.Stream) (*signature.Key, error) {
	var seed [32]byte
	random.Read(seed[:])
	first := validator.LeafOf(s.scenario.Slot, validator.DutyHeartbeat)
	last := validator.LeafOf(s.scenario.Slot+uint16(max(len(s.scenario.Times), 1)-1), validator.DutyHeartbeat)
	return signature.Generate(seed, 0, signature.Window{First: int(first), Count: int(last-first) + 1})
}

// Anchor makes the accumulator of these headers, and the heartbeats' paths in it.
func (s *Scene) Anchor(headers []tables.Heartbeat) error {
	a := header.NewAccumulator(s.scenario.Chain)
	for i := range headers {
		h := &headers[i]
		if err := a.Append(h.Position(s.scenario.Epoch), s.anchor(h)); err != nil {
			return err
		}
	}
	s.Input.Accumulator = a.Root()
	for i := range s.Input.Windows {
		for k := range s.Input.Windows[i].Heartbeats {
			h := &s.Input.Windows[i].Heartbeats[k]
			copy(h.Path[:], a.Path(h.Position(s.scenario.Epoch)))
		}
	}
	return nil
}

func (s *Scene) anchor(h *tables.Heartbeat) *header.Anchor {
	return &header.Anchor{Header: h.Header, Chain: s.Input.Chain, Time: h.Time}
}

// File puts the records into their tree, and applies one window after another.
func (s *Scene) File() error {
	l := timetoke.NewLedger()
	for i := range s.Input.Windows {
		r := s.Input.Windows[i].Record
		if err := l.Open(r.Address, r.Proven); err != nil {
			return err
		}
		if err := l.Replace(r); err != nil {
			return err
		}
	}
	s.Input.Timetoke = l.Root()
	for i := range s.Input.Windows {
		w := &s.Input.Windows[i]
		r, place, err := l.Record(w.Record.Address)
		if err != nil {
			return err
		}
		w.Place = uint16(place)
		copy(w.Path[:], l.Path(place))
		if n := len(w.Heartbeats); n > 0 {
			r, _ = r.Credit(w.Heartbeats[n-1].Time)
		}
		if err := l.Replace(r); err != nil {
			return err
		}
	}
	return nil
}

// Sign signs all heartbeats with the keys of their validators.
func (s *Scene) Sign() error {
	for i := range s.Input.Windows {
		for k := range s.Input.Windows[i].Heartbeats {
			h := &s.Input.Windows[i].Heartbeats[k]
			if err := s.SignWith(s.Keys[i], h, validator.LeafOf(h.Slot, validator.DutyHeartbeat)); err != nil {
				return fmt.Errorf("window %d, heartbeat %d: %w", i, k, err)
			}
		}
	}
	return nil
}

// SignWith signs a heartbeat with any key and leaf.
func (s *Scene) SignWith(key *signature.Key, h *tables.Heartbeat, leaf uint32) error {
	signed, err := key.Sign(leaf, s.anchor(h).Leaf())
	if err == nil {
		h.Signature = *signed
	}
	return err
}
