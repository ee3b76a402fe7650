package pipe

import (
	"cmp"
	"fmt"
	"math"
	"runtime/debug"

	"rpp-node/prover/definition"
	"rpp-node/prover/driver"
	"rpp-node/prover/memory"
	"rpp-node/prover/proving"
	"rpp-node/prover/stark"
	"rpp-node/prover/system"
	"rpp-node/prover/verifier"
)

// The engine runs beside its caller, so it holds on to little memory. A proof that maps more than
// largeBytes gives back whatever it can, between its stages and afterwards. Smaller proofs would
// spend a good part of their time on that, and leave up to keptBytes mapped for the next one.
const (
	largeBytes = 64 << 20
	keptBytes  = 16 << 20
)

// fits refuses work that needs more memory than the machine has or the user allows.
func (s *Server) fits(need int64) error {
	if err := cmp.Or(proving.CheckMemory(need, s.LimitBytes), proving.CheckMemory(need, s.MemoryBytes)); err != nil {
		return fmt.Errorf("%w: %w", definition.ErrTooLarge, err)
	}
	return nil
}

// chooseMode selects frugal mode for a proof that does not fit otherwise. A shortage of available
// memory may pass, so it is no reason to refuse the proof.
func (c *call) chooseMode(s *system.System, st *verifier.Statement, preferGPU bool) (driver.Choice, error) {
	shape, want := driver.Shape{Sys: s, Statement: st, Workers: c.dev.Workers()}, driver.Mode{GPU: preferGPU}
	mode := shape.Choose(want, c.LimitBytes, c.MemoryBytes)
	// Asking for the available memory reads several files, which would slow a small proof down.
	if !mode.Frugal && isLarge(mode.Footprint) {
		info, err := c.traces.Stat()
		if err != nil {
			return mode, err
		}
		if available := c.Available(); available != 0 {
			// The footprint includes the traces, whose memory the client has already taken.
			mode = shape.Choose(want, c.LimitBytes, c.MemoryBytes, available+info.Size())
		}
	}
	return mode, c.fits(mode.Footprint.Peak)
}

func isLarge(f stark.Footprint) bool {
	for _, mapped := range f.Mapped {
		if mapped > largeBytes {
			return true
		}
	}
	return false
}

// admit prepares the process for a proof, and returns a function to be told when a stage begins.
func (c *call) admit(f stark.Footprint) (tidy func(stark.Stage), err error) {
	if c.large = isLarge(f); c.large {
		return proving.Admit(f, c.LimitBytes)
	}
	memory.Keep(keptBytes)
	return func(stark.Stage) {}, nil
}

// giveBack returns the memory of a finished call to the system.
func (c *call) giveBack() {
	if c.shared || c.large {
		memory.Trim()
	}
	memory.Shed()
	if c.large {
		debug.FreeOSMemory()
	}
	if c.large && c.LimitBytes != 0 {
		debug.SetMemoryLimit(math.MaxInt64) // the proof limited the heap to what its last stage left
	}
}
