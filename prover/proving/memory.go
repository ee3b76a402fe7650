package proving

import (
	"maps"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"slices"
	"sync"

	"rpp-node/prover/driver"
	"rpp-node/prover/memory"
	"rpp-node/prover/stark"
	"rpp-node/prover/system"
)

// Mebibytes converts bytes to MiB. It rounds up, so that the result is enough as a limit.
func Mebibytes(bytes int64) int64 { return driver.Mebibytes(bytes) }

// What a process has in memory besides its mappings and what the Go runtime counts: the
// program, or the part of it that a proof runs.
const (
	programBytes = 36 << 20
	runningBytes = 11 << 20
)

// witnessBytes is what a witness takes, as it came and as it was read, with what its traces
// are made from.
const witnessBytes = 22 << 20

// footprint predicts the memory of a family's proof: its traces lie outside the Go heap.
func footprint(pk *stark.Key, heights []int, workers int, m driver.Mode) stark.Footprint {
	f := driver.BaseFootprint(pk, heights, workers, m)
	f.Peak += witnessBytes
	return f
}

// SeatBytes bounds the memory of a participant that holds all shards of a proof that takes so much alone.
// With Options.MemoryLimit, a participant can do with less.
func SeatBytes(alone int64, cells uint64) int64 { return driver.SeatBytes(alone, cells) }

func (o *Options) admit(f stark.Footprint) (begin func(stark.Stage), err error) {
	if o.KeepMemory {
		return admitRoomy(f, o.MemoryLimit)
	}
	return Admit(f, o.MemoryLimit)
}

// seatSize predicts the memory of a participant in any proof of a variant with these possible heights.
func seatSize(s *system.System, heights [][]int, workers, logShards int) driver.SeatSize {
	z := driver.SeatSizeOf(s, tallest(heights), workers, logShards)
	z.Other += witnessBytes
	return z
}

// tallest returns each table's greatest log height among those that a variant may have.
func tallest(heights [][]int) []int {
	most := slices.Clone(heights[0])
	for _, h := range heights[1:] {
		for i := range most {
			most[i] = max(most[i], h[i])
		}
	}
	return most
}

// PeakBytes predicts the memory of a process that proves a system alone, from traces that lie outside the
// Go heap as those of the families do.
func PeakBytes(s *system.System, heights []int, workers int) int64 {
	return footprint(&stark.Key{Sys: s}, heights, workers, driver.Mode{}).Peak
}

// AdmitTraces makes room for such a proof and for otherBytes beside it, and returns the options with
// which to call stark.Prove. If the proof does not fit the memory limit, the error is a *MemoryError.
func (o *Options) AdmitTraces(pk *stark.Key, heights []int, otherBytes int64) (stark.Options, error) {
	f := footprint(pk, heights, o.Device.Workers(), driver.Mode{Frugal: o.Frugal, GPU: o.Accelerator != nil, Split: o.Seat != nil})
	f.Peak += otherBytes
	tidy, err := o.admit(f)
	how := o.prover()
	how.Begin = func(s stark.Stage) {
		if tidy(s); o.Begin != nil {
			o.Begin(s)
		}
	}
	return how, err
}

// CheckMemory returns a *MemoryError if work that needs so many bytes exceeds the limit. It compares
// whole mebibytes, as the error prints them. A limit of 0 means no limit.
func CheckMemory(need, limit int64) error {
	if !driver.Fits(need, limit) {
		return &MemoryError{need, limit}
	}
	return nil
}

// fitsAny refuses, before a witness is expanded, what would not fit the limit at any of
// the heights that its variant may have.
func (o *Options) fitsAny(pk *stark.Key, heights [][]int, m driver.Mode) error {
	if o.MemoryLimit == 0 {
		return nil
	}
	var err error
	m.LogShards, m.Blocks = min(pk.Sys.FRI.LogBlowup, driver.MaxLogShards), 1 // the least that a split needs
	for _, h := range heights {
		if err = CheckMemory(footprint(pk, h, o.Device.Workers(), m).Peak, o.MemoryLimit); err == nil {
			return nil
		}
	}
	return err
}

// Admit refuses a proof that does not fit the limit, 0 for none, and makes room for one
// that does. It returns a function to be told when a stage begins, which has the collector
// keep the Go heap within what the stage's mappings leave of the limit.
func Admit(f stark.Footprint, limit int64) (begin func(stark.Stage), err error) {
	if err := CheckMemory(f.Peak, limit); err != nil {
		return nil, err
	}
	memory.Keep(0)
	slim() // of what compiling the circuit left
	if limit != 0 {
		memory.Trim()
	}
	return func(s stark.Stage) {
		// The peak comes with the commitment to the quotient or with folding. What is given back
		// is brought in again, so that more of it would cost a small proof a tenth of its time.
		if s == stark.StageCommit || s == stark.StageFold {
			slim()
		}
		if mapped, ok := f.Mapped[s]; ok && limit != 0 {
			debug.SetMemoryLimit(max(limit-mapped-runningBytes, 1<<20))
		}
	}, nil
}

// slim gives back what the process has in memory and does not use.
func slim() {
	debug.FreeOSMemory()
	memory.ReleaseProgram()
}

// roomyPercent is the collector's pace where memory is plenty, Go's own default. The pace of
// this product, which keeps peaks low, costs a small proof a twentieth of its time.
const roomyPercent = 100

// tightPercent is the pace that the process was started with.
var tightPercent = sync.OnceValue(func() int {
	p := debug.SetGCPercent(roomyPercent)
	debug.SetGCPercent(p)
	return p
})

// kept is how much may stay mapped for the next proof. Beside the most that one maps at once, it has
// used and given up less than a third. The heap has half of a limit, or more if keys lie there.
func kept(f stark.Footprint, limit, heap int64) int64 {
	mapped := slices.Max(append(slices.Collect(maps.Values(f.Mapped)), 0))
	all := mapped + mapped/3
	if limit == 0 {
		return all
	}
	return min(all, limit/2, limit-heap-(f.Peak-mapped))
}

// liveHeap is what the last collection found in use.
func liveHeap() int64 { return runtimeBytes("/gc/heap/live:bytes") }

func runtimeBytes(metric string) int64 {
	sample := []metrics.Sample{{Name: metric}}
	metrics.Read(sample)
	return int64(sample[0].Value.Uint64())
}

// releaseOnce gives back what the process has run before its first proof.
var releaseOnce = sync.OnceFunc(memory.ReleaseProgram)

// admitRoomy is Admit for a process that makes one proof after another. To give memory back
// and fault it in again takes a sixth of the time of a small proof: that is left out where
// the process may take twice what the proof needs.
func admitRoomy(f stark.Footprint, limit int64) (begin func(stark.Stage), err error) {
	tight := tightPercent()
	if limit != 0 {
		if f.Peak > limit/2 {
			debug.SetGCPercent(tight)
			return Admit(f, limit)
		}
		if mapped, _ := memory.Mapped(); mapped > limit/2 { // of a larger proof
			memory.Trim()
		}
		debug.SetMemoryLimit(limit/2 - programBytes)
	}
	memory.Keep(kept(f, limit, liveHeap()))
	releaseOnce()
	debug.SetGCPercent(max(tight, roomyPercent))
	return func(stark.Stage) {}, nil
}

// keptBuffers is how much stays mapped under admitPredicted. The spare third saves a small proof most of its page faults.
func keptBuffers(f stark.Footprint) int64 {
	const mostSpareBytes = 64 << 20
	return f.Buffers + min(f.Buffers/3, mostSpareBytes)
}

// KeptPeak is the memory of a process that proves an Order alone with Options.KeepMemory. The footprint is that of the proof.
func KeptPeak(f stark.Footprint) int64 { return f.Peak + f.Excess + keptBuffers(f) - f.Buffers }

// admitPredicted is admitRoomy for a process that stays within KeptPeak(f), however high its limit is. Of that
// memory, a mapped file takes so many bytes.
func admitPredicted(f stark.Footprint, file, limit int64) (begin func(stark.Stage)) {
	const (
		lateBytes     = 8 << 20  // the heap passes its limit by this much before the collector catches up
		overheadBytes = 12 << 20 // the runtime's own structures, and enough garbage between two collections
	)
	memory.Keep(keptBuffers(f))
	memory.Shed()
	releaseOnce()
	debug.SetGCPercent(max(tightPercent(), roomyPercent))
	runtime.GC()
	// The keys of other circuits and a waiting job are not in the prediction, and no collection frees them.
	outside := keptBuffers(f) + file + runningBytes + lateBytes
	heap := min(max(KeptPeak(f)-outside, liveHeap()+f.Heap+overheadBytes), limit-outside)
	debug.SetMemoryLimit(heap)
	if runtimeBytes("/memory/classes/total:bytes")-runtimeBytes("/memory/classes/heap/released:bytes") > heap {
		debug.FreeOSMemory()
	}
	return func(s stark.Stage) {
		// The large arrays of the stage before are garbage now. The next ones would be allocated before the collector sees that.
		if s == stark.StageCommit || s == stark.StageReduce {
			runtime.GC()
		}
	}
}
