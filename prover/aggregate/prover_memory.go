package aggregate

import (
	"runtime/debug"

	"rpp-node/prover/engine"
	"rpp-node/prover/platform/memory"
)

// freeMemoryFor refuses a program whose nodes cannot fit the memory limit, before its key takes any memory. It releases the keys of
// the other programs unless a node fits beside them in the wanted mode.
func (p *Prover) freeMemoryFor(next *listing, workers int, want engine.Mode) error {
	dims := p.set.scheme.layerOf(next).dimensions(workers)
	dims.OtherBytes += p.OtherBytes
	plans := dims.Plans(want)
	if err := engine.CheckMemory(plans.Smallest().Footprint.Peak, p.MemoryLimit); err != nil {
		return err
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	need := plans[0].Footprint.Peak
	var others []string
	for name, l := range p.held {
		if name != next.Name {
			others = append(others, name)
			need += l.bytes()
		}
	}
	if engine.Fits(need, p.MemoryLimit) {
		return nil
	}
	for _, name := range others {
		p.held[name].key.Release()
		delete(p.held, name)
		p.programs.forget(name)
	}
	memory.Trim()
	debug.FreeOSMemory()
	return nil
}
