package share

import (
	"log/slog"
	"sync/atomic"
)

// Pressure tells the parts of a node whether the node is short of memory, so that they lower their limits. Those limits
// are generous, because they are rarely reached together. It is safe for concurrent use.
type Pressure struct {
	MachineBytes int64        // 0 if it is unknown
	LiveBytes    func() int64 // the heap without its garbage; nil if it is unknown
	Log          *slog.Logger

	high atomic.Bool
}

// IsHigh is true from when the live data exceeds half of the machine's memory until it has fallen an eighth below that
// mark. It is false if p is nil or a size is unknown.
func (p *Pressure) IsHigh() bool {
	if p == nil || p.MachineBytes == 0 || p.LiveBytes == nil {
		return false
	}
	was, mark := p.high.Load(), p.MachineBytes/2
	if was {
		mark -= mark / 8
	}
	live := p.LiveBytes()
	high := live > mark
	if high == was || !p.high.CompareAndSwap(was, high) {
		return high
	}
	if high {
		p.Log.Warn("the node is short of memory, and accepts fewer transfers and connections; give it more memory if this lasts",
			"live_mib", live>>20, "machine_mib", p.MachineBytes>>20)
	} else {
		p.Log.Info("the node has enough memory again", "live_mib", live>>20)
	}
	return high
}
