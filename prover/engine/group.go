package engine

import (
	"rpp-node/prover/driver"
	"rpp-node/prover/matrix"
	"rpp-node/prover/spec"
	"rpp-node/prover/split"
)

// Participant is the participant state that a StateHolder holds.
type Participant struct {
	driver.SplitState
	// Expanded, if set, sees the traces before the participant uses them.
	Expanded func([]matrix.Matrix)
}

// Journal lists the results so far, in order.
func (p *Participant) Journal() []split.Entry { return p.SplitState.Journal }

// DriverGroup claims the group's StateHolder for a job, and returns the group for its Order. It returns nil if g is nil.
func DriverGroup(g *Group, sp *spec.Spec) *driver.Group {
	if g == nil {
		return nil
	}
	p, ok := g.State.Held.(*Participant)
	if !ok {
		g.State.Release()
		p = new(Participant)
		g.State.Held = p
	}
	p.Listener = g.Listener
	group := &driver.Group{
		State: &p.SplitState, OnTraces: p.Expanded, Shares: g.Shares, Clock: g.Clock,
		Invitation: split.Invitation{Fingerprint: sp.Fingerprint, ChainID: sp.ChainID},
	}
	if g.Relay != nil {
		group.Relay = &split.Link{Stream: g.Relay}
	}
	for _, stream := range g.Helpers {
		group.Helpers = append(group.Helpers, &split.Link{Stream: stream})
	}
	return group
}
