package pipe

import (
	"cmp"
	"fmt"
	"runtime/debug"

	"rpp-node/cmd/rpp-node/internal/host"
	"rpp-node/prover/custom"
	"rpp-node/prover/decode"
	"rpp-node/prover/definition"
	"rpp-node/prover/driver"
	"rpp-node/prover/engine"
	"rpp-node/prover/memory"
	"rpp-node/prover/stark"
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

// compactBytes is the least saving for which a key is compact, which makes each proof slower.
const compactBytes = 128 << 20

// The crate prints each distinct notice once, so these notices contain no sizes.
const (
	frugalNotice = "the proof needs more memory than is available or than RPP_MEMORY_LIMIT allows, so it is made in frugal mode, which takes longer"
	noRoomForGPU = "a proof on the GPU needs more main memory than is available or than RPP_MEMORY_LIMIT allows"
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

// compactFrom is the least saving for which the engine makes a compact key.
func (s *Server) compactFrom() int64 {
	if s.GPU != nil { // a GPU reads the whole LDE
		return custom.NeverCompact
	}
	return min(compactBytes, cmp.Or(s.limit()/4, compactBytes))
}

// reservation is what a call needs for a proof or a check on this machine.
type reservation struct {
	driver.Choice
	key       custom.Key
	keyMemory driver.KeyMemory
	statement custom.Statement
}

// keyDemand is the memory for building and keeping a key.
func keyDemand(body []byte, m driver.KeyMemory) demand {
	// The collector needs some room above the live heap.
	return demand{key: decodedBytes(body) + m.Heap + m.Heap/16 + m.Tree, keyMapped: m.Tree, building: m.Building}
}

// reserve waits for the key and the memory of a proof or a check.
func (c *call) reserve(q *request, preferGPU bool) (r reservation, err error) {
	var modes []driver.Choice
	plan := func(s custom.Circuit) (d demand, err error) {
		m := s.KeyMemory(c.compactFrom(), c.dev.Workers())
		d = keyDemand(q.body, m)
		d.building += int64(c.wantedNodes(s)) * digestBytes
		if err := c.fits(min(m.Heap, s.KeyBytes())); err != nil {
			return d, err
		}
		st, err := decode.Statement(q.statement, s)
		if err != nil {
			return d, err
		}
		further := m.Querying
		if q.action == actionCheck {
			further = m.Dropped
		}
		mapped, copied := traceBytes(s, st)
		if r.keyMemory = m; !q.deferred {
			d.traces = mapped + copied
		}
		modes = possibleModes(st, c.dev.Workers(), preferGPU)
		for _, mode := range modes {
			d.modes = append(d.modes, workingBytes(st, mode, m)+copied+further)
		}
		// The reservation has margins, and is larger for a check. Neither is a reason to refuse a call whose
		// footprint fits: that call runs alone. A compact key can make a proof fit although its footprint does not.
		peak := modes[len(modes)-1].Footprint.Peak
		return d, c.fits(min(peak, d.key+max(baseBytes+d.building, peak-m.InFootprint+m.Querying)))
	}
	g, err := c.acquire(q, plan, c.newKey)
	if err != nil {
		return r, err
	}
	// The plan's statement is not kept, because its circuit may have been evicted while the call waited.
	r.key, r.Choice = g.key.(custom.Key), modes[g.mode]
	r.statement, err = decode.Statement(q.statement, r.key.Circuit())
	return r, err
}

// possibleModes lists the modes of a proof. Each mode is slower than the previous mode, and needs less memory.
func possibleModes(st custom.Statement, workers int, preferGPU bool) []driver.Choice {
	normal := st.Choose(workers, driver.Mode{GPU: preferGPU})
	modes := []driver.Choice{normal}
	if normal.GPU {
		normal = st.Choose(workers, driver.Mode{})
		normal.Notice = driver.OnCPU(noRoomForGPU)
		modes = append(modes, normal)
	}
	if frugal := st.WithWholeKey(workers, driver.Mode{Frugal: true}); frugal.Footprint.Peak < normal.Footprint.Peak {
		if frugal.Notice = frugalNotice; normal.Notice != "" {
			frugal.Notice = normal.Notice + "; " + frugalNotice
		}
		modes = append(modes, frugal)
	}
	return modes
}

// workingBytes is the memory of a proof, without the process and the key.
func workingBytes(st custom.Statement, mode driver.Choice, key driver.KeyMemory) int64 {
	f := mode.Footprint
	working := f.Peak - baseBytes - key.InFootprint
	if f.Stage != stark.StagePrepare || mode.GPU {
		return working
	}
	// The peak of a small proof is the loading of the program, which the engine has already done.
	// The sum of the proof's parts is then a closer bound.
	const callBytes = 2 << 20
	heap := f.Heap + st.ConstantBytes()
	return min(working, callBytes+f.Buffers+heap+heap/5)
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
func (c *call) admit(r reservation) (tidy func(stark.Stage), err error) {
	var most int64
	for _, mapped := range r.Footprint.Mapped {
		most = max(most, mapped)
	}
	// The footprint includes the key's tree, which the ledger counts with the key.
	announce := func(mapped int64) { c.budget.willMap(c.claim, max(0, mapped-r.keyMemory.Tree)+r.keyMemory.Querying) }
	c.large = most+r.keyMemory.Querying > largeBytes
	wanted := max(keptBytes, most+min(most/3, mostSpareBytes))
	slim := func(stark.Stage) {}
	left, _ := memory.Mapped()
	if c.early != nil {
		left = c.foundBytes
	}
	switch {
	case left > most/2 && c.budget.keep(wanted):
		announce(most)
		return slim, nil
	case c.large && c.LimitBytes == 0 && c.budget.plentiful():
		memory.Keep(0)
	case c.large:
		slim, err = engine.Admit(r.Footprint, 0, false)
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
	}, err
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
