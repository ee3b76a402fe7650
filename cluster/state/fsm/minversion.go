package fsm

import (
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/wire"
)

// MinCircuitVersion returns the version below which the cluster refuses superseded circuits, which are built-in
// circuits that have a newer version. It is 1, which refuses nothing, until an operator raises it.
func (s *State) MinCircuitVersion() uint32 { return max(1, s.minCircuitVersion) }

// SetMinVersion sets the minimum circuit version. The state machine only stores the minimum, and the nodes enforce it,
// because only a node's software knows which versions are superseded.
type SetMinVersion struct {
	Header
	Version uint32
}

func (*SetMinVersion) kind() kind { return kindSetMinVersion }

func (c *SetMinVersion) serialize(w *wire.Coder) { w.U32(&c.Version, "circuit version") }

func (c *SetMinVersion) apply(t *transition) *fault.Error {
	if c.Version == 0 {
		return fault.New(fault.CodeField, "circuit version: must be at least 1")
	}
	if c.Version != t.MinCircuitVersion() {
		t.minCircuitVersion = c.Version
		t.emit(Event{Kind: ConfigurationChanged})
	}
	return nil
}
