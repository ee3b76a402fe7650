package p3

import (
	"time"

	"rpp-node/prover/platform/memory"
	"rpp-node/prover/platform/memory/machine"
	"rpp-node/prover/poseidon2"
)

// New pages can take longer than the proof that they hold. Where memory is plentiful, the buffers of a call therefore
// stay mapped for the next call, as they do in the Rust crate's engine.

// The clock only chooses among pages and kernels that give the same bytes.
func init() {
	memory.UseClock(time.Now)
	poseidon2.UseClock(time.Now)
}

const (
	// buffersLifetime is how long the buffers wait for the next call.
	buffersLifetime = 3 * time.Second
	// Memory is plentiful if it could hold the calls plentyFactor times. The system is not asked for less than fewBytes,
	// because its answer would slow a small proof down.
	plentyFactor = 4
	fewBytes     = 16 << 20
	// spareBytesMax bounds what is kept beyond the peak of the buffers, which are not all in use at once.
	spareBytesMax = 64 << 20
)

// keeper decides about the buffers that no call uses. The lock of running guards it.
type keeper struct {
	available func() int64 // the memory that the process can still get, or 0 if that is unknown
	after     func(time.Duration, func()) *time.Timer

	calls, limited int    // the running calls, and those of them that have a MemoryLimit
	demand         demand // of the running calls
	otherBytes     int64  // the buffers of keys and of the program
	begun          uint64 // the calls so far
	mayHoldSecrets bool   // A hiding proof has begun since the last time when no call ran.
}

var buffers = keeper{available: machine.AvailableBytes, after: time.AfterFunc}

func (k *keeper) begin(d demand, limited bool) {
	if k.calls == 0 {
		k.otherBytes = memory.InUse()
	}
	k.calls++
	k.begun++
	if limited {
		k.limited++
	}
	k.demand.mapped += d.mapped
	k.demand.heap += d.heap
	k.mayHoldSecrets = k.mayHoldSecrets || d.secret
	wanted := k.demand.mapped + min(k.demand.mapped/3, spareBytesMax)
	switch {
	case k.limited > 0 || !k.isPlentiful(wanted+k.demand.heap):
		dropBuffers()
	case d.mapped > 0:
		memory.Keep(k.otherBytes + wanted)
	}
}

func (k *keeper) isPlentiful(bytes int64) bool {
	// Kept buffers count against such a limit, and so would a probe. Go ends a program whose heap cannot grow.
	if memory.MappingsAreLimited() {
		return false
	}
	if bytes < fewBytes {
		return true
	}
	mapped, _ := memory.Mapped()
	available := k.available()
	return available > 0 && plentyFactor*bytes < available+max(0, mapped-k.otherBytes)
}

func (k *keeper) end(d demand, limited bool) {
	k.calls--
	if limited {
		k.limited--
	}
	k.demand.mapped -= d.mapped
	k.demand.heap -= d.heap
	memory.Shed()
	if k.mayHoldSecrets { // Any call may have taken over a buffer of the hiding proof.
		memory.Wipe()
	}
	if k.calls > 0 {
		return
	}
	k.mayHoldSecrets = false
	// A timer that several calls share could not be reset from inside and outside a bubble of testing/synctest.
	last := k.begun
	k.after(buffersLifetime, func() {
		running.Lock()
		defer running.Unlock()
		if k.begun == last {
			dropBuffers()
		}
	})
}

func dropBuffers() {
	memory.Keep(0)
	memory.Shed()
}
