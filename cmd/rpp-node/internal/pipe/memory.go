package pipe

import (
	"cmp"
	"fmt"
	"runtime/debug"

	"rpp-node/cmd/rpp-node/internal/host"
	"rpp-node/prover/definition"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/admission"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/usercircuit/custom"
)

// The engine runs beside its caller, so it holds on to little memory. A proof that maps more than
// largeBytes gives back whatever it can, between its stages and afterwards. Smaller proofs would
// spend a good part of their time on that, and leave up to keptBytes mapped for the next one.
//
// Where memory is plentiful, a proof keeps its garbage and the program's pages, and leaves its buffers mapped. A proof
// that finds such buffers gives nothing back between its stages, and may keep up to mostSpareBytes more than it maps at once.
const (
	largeBytes     = 64 << 20
	keptBytes      = 16 << 20
	mostSpareBytes = 64 << 20
)

// limit is the most memory that the engine may ever use, or 0 if that is not known.
func (s *Server) limit() int64 {
	return min(cmp.Or(s.LimitBytes, s.MemoryBytes), cmp.Or(s.MemoryBytes, s.LimitBytes))
}

// fits refuses work that needs more memory than the machine has or the user allows.
func (s *Server) fits(need int64) error {
	if err := cmp.Or(engine.CheckMemory(need, s.LimitBytes), engine.CheckMemory(need, s.MemoryBytes)); err != nil {
		return fmt.Errorf("%w: %w", definition.ErrTooLarge, err)
	}
	return nil
}

// traceBytes returns the sizes of the tables that readTraces maps, and of the tables that it copies.
// A footprint counts each table once, but a copied table also stays in the shared memory.
func traceBytes(s custom.Circuit, st custom.Statement) (mapped, copied int64) {
	tables, elementWords := s.Tables(), s.Scheme().ElementBytes/4
	for i, log := range st.LogHeights() {
		if words := elementWords * tables[i].Width << log; host.MapsSharedTraces && !memory.InHeap(words) {
			mapped += memory.Size(words)
		} else {
			copied += memory.Size(words)
		}
	}
	return mapped, copied
}

// admit prepares the process for a proof, and returns a function to be told when a stage begins.
func (c *call) admit(r reservation) (onStage func(stark.Stage)) {
	var most int64
	for _, mapped := range r.Footprint.Mapped {
		most = max(most, mapped)
	}
	// The footprint includes the key's tree, which the ledger counts with the key.
	announce := func(mapped int64) { c.budget.willMap(c.claim, max(0, mapped-r.KeyMemory.Tree)+r.KeyMemory.Querying) }
	c.large = most+r.KeyMemory.Querying > largeBytes
	wanted := max(keptBytes, most+min(most/3, mostSpareBytes))
	slim := func(stark.Stage) {}
	left, _ := memory.Mapped()
	if c.early != nil {
		left = c.foundBytes
	}
	switch {
	case left > most/2 && c.budget.keep(wanted):
		announce(most)
		return slim
	case c.large && c.LimitBytes == 0 && c.budget.plentiful():
		memory.Keep(0)
	case c.large:
		slim = admission.ReleaseAtPeaks()
	default:
		memory.Keep(keptBytes)
		announce(most)
	}
	return func(stage stark.Stage) {
		slim(stage)
		if mapped, ok := r.Footprint.Mapped[stage]; ok && c.large {
			announce(mapped)
		}
		if stage == stark.StageQuery { // The peak is over.
			c.budget.keep(wanted)
		}
	}
}

// giveBack returns the memory of a finished call to the system, and then to the budget.
func (c *call) giveBack() {
	memory.Shed()
	hidden := c.hasHidden.Load() // A parallel call may have taken over a buffer of a hiding proof.
	if hidden {
		memory.Wipe()
	}
	if c.large && (hidden || !c.budget.plentiful()) {
		debug.FreeOSMemory()
	}
	if c.claim != nil {
		c.budget.leave(c.claim)
		c.claim = nil
	}
}
