package admission

import (
	"maps"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"slices"
	"sync"
	"sync/atomic"

	"rpp-node/prover/engine/stark"
	"rpp-node/prover/platform/memory"
)

// This file keeps a proving process within its memory limit. Go's own limit is not enough for that, because the large
// buffers are "mapped": package memory allocates them outside the Go heap, where the collector does not count them. The
// functions here therefore divide the limit between the mapped buffers, the heap and the executable.
//
// They also decide what happens to a buffer that is no longer needed. Freeing it lowers the peak, but keeping it saves
// the next proof its page faults. Before each proof, package engine calls one of them with the proof's predicted memory,
// its footprint. It calls the returned function, onStage, whenever a stage of the proof begins.
//
//	function          frees or keeps                           aims to stay within
//	Minimize          frees all that it can, under a limit     the footprint's peak, or else UnlimitedPeak
//	ResetAndMinimize  the same, after an earlier proof kept    the footprint's peak
//	Retain            keeps buffers, up to half of the limit   the limit
//	RetainWithinPeak  keeps about one proof's buffers          KeptPeak, which a scheduler can know in advance
//
// Recycle (recycle.go) is a further choice, which reuses the pages of a participant of a split proof.

// The executable takes memory beside the mapped buffers and the memory that the Go runtime counts.
const (
	programBytes         = 36 << 20 // the whole executable
	residentProgramBytes = 11 << 20 // the part that a proof runs
)

// Minimize frees unused memory before a proof whose predicted memory, f, fits the limit. The caller calls onStage when a
// stage begins. If f.Mapped lists the stage, onStage limits the Go heap to the memory that the stage's mapped buffers leave.
//
// The limit is in bytes, and 0 means no limit. Nothing is released then, because that would double the time of a small
// proof, and the process stays within UnlimitedPeak(f).
func Minimize(f stark.Footprint, limit int64) (onStage func(stark.Stage)) {
	if limit == 0 {
		memory.Keep(0)
		return func(stark.Stage) {}
	}
	release := ReleaseAtPeaks()
	memory.Trim() // Give back the buffers that are already kept.
	return func(s stark.Stage) {
		release(s)
		limitHeap(f, s, limit)
	}
}

// ReleaseAtPeaks is Minimize for a caller that is short of memory, and limits the Go heap itself.
func ReleaseAtPeaks() (onStage func(stark.Stage)) {
	endAllowance()
	memory.Keep(0)  // Keep no freed buffers for reuse.
	releaseUnused() // Compiling the circuit has left garbage.
	return func(s stark.Stage) {
		if mayPeak(s) {
			releaseUnused()
		}
	}
}

// UnlimitedPeak returns the peak memory, in bytes, of a process that makes a proof without a limit, and so releases
// nothing. It holds the maxima of all stages at once, the arrays of one earlier stage as garbage, and the executable.
func UnlimitedPeak(f stark.Footprint) int64 {
	return f.Peak + f.Excess + f.Heap + allowedGarbageBytes + programBytes
}

// mayPeak reports whether memory can peak in a stage. Released pages must be faulted in again, so releasing them in
// more stages would cost a small proof a tenth of its time.
func mayPeak(s stark.Stage) bool { return s == stark.StageCommit || s == stark.StageFold }

// limitHeap limits the Go heap to the memory that the buffers of a stage leave.
func limitHeap(f stark.Footprint, s stark.Stage, limit int64) {
	const heapBytesMin = 1 << 20
	if mapped, ok := f.Mapped[s]; ok && limit != 0 {
		debug.SetMemoryLimit(max(limit-mapped-residentProgramBytes, heapBytesMin))
	}
}

// releaseUnused returns free heap memory and the executable's resident pages to the operating system.
func releaseUnused() {
	debug.FreeOSMemory()
	memory.ReleaseProgram()
}

// ResetAndMinimize is Minimize for a process in which an earlier proof may have used Retain or RetainWithinPeak.
// A process that has a limit then stays within the footprint, however high that limit is.
func ResetAndMinimize(f stark.Footprint, limit int64) (onStage func(stark.Stage)) {
	if limit != 0 {
		setGCPercent(initialGCPercent())
	}
	memory.Trim()
	return Minimize(f, limit)
}

// retainedBytes returns how much Retain keeps mapped for the next proof: all buffers of this proof, if the limit allows it.
func retainedBytes(f stark.Footprint, limit, liveHeap int64) int64 {
	peakMapped := slices.Max(append(slices.Collect(maps.Values(f.Mapped)), 0))
	allBuffers := peakMapped + peakMapped/3 // Not all are in use at once, so allow a third more than their peak.
	if limit == 0 {
		return allBuffers
	}
	// Leave half of the limit to the heap, or more if the live heap (such as keys) and this proof need more.
	peakUnmapped := f.Peak - peakMapped
	return min(allBuffers, limit/2, limit-liveHeap-peakUnmapped)
}

// liveHeapBytes returns the bytes that were live at the last garbage collection.
func liveHeapBytes() int64 { return runtimeBytes("/gc/heap/live:bytes") }

// runtimeHeldBytes returns the memory that the Go runtime has not given back to the system.
func runtimeHeldBytes() int64 {
	return runtimeBytes("/memory/classes/total:bytes") - runtimeBytes("/memory/classes/heap/released:bytes")
}

func runtimeBytes(metric string) int64 {
	sample := []metrics.Sample{{Name: metric}}
	metrics.Read(sample)
	return int64(sample[0].Value.Uint64())
}

// releaseProgramOnce releases the executable's pages that the process has used before its first proof.
var releaseProgramOnce = sync.OnceFunc(memory.ReleaseProgram)

// Retain prepares a process that makes one proof after another. It keeps buffers mapped, because releasing them and
// faulting them in again takes a sixth of the time of a small proof. If the limit is less than twice the proof's peak,
// it falls back to Minimize.
func Retain(f stark.Footprint, limit int64) (onStage func(stark.Stage)) {
	initial := initialGCPercent()
	if limit != 0 {
		if f.Peak > limit/2 {
			setGCPercent(initial)
			return Minimize(f, limit)
		}
		if mapped, _ := memory.Mapped(); mapped > limit/2 { // A larger proof has left these buffers.
			memory.Trim()
		}
		debug.SetMemoryLimit(limit/2 - programBytes)
		releaseProgramOnce()
	}
	memory.Keep(retainedBytes(f, limit, liveHeapBytes()))
	setGCPercent(max(initial, relaxedGCPercent))
	return func(stark.Stage) {}
}

// keptBufferBytes returns how much RetainWithinPeak keeps mapped. The extra third saves a small proof most of its page
// faults.
func keptBufferBytes(f stark.Footprint) int64 {
	const extraBytesMax = 64 << 20
	return f.Buffers + min(f.Buffers/3, extraBytesMax)
}

// KeptPeak returns the peak memory, in bytes, of a process that proves a job alone and keeps its buffers for the next
// proof. f is the footprint of a single proof. Two amounts are added to f.Peak: f.Excess, because the process holds the
// maxima of all stages at once, and the buffers that it keeps beyond f.Buffers (a third more, but at most 64 MiB).
//
// For example, a Peak of 500 MiB, an Excess of 40 MiB and Buffers of 300 MiB give 500 + 40 + 64 = 604 MiB.
func KeptPeak(f stark.Footprint) int64 { return f.Peak + f.Excess + keptBufferBytes(f) - f.Buffers }

// growthBytes is the growth of the heap that is worth a forced collection, which takes longer than a small proof. Less
// is well within the allowance for garbage.
const growthBytes = 4 << 20

// resting is what RetainWithinPeak has last measured before a proof. Go's own figure for the live heap may come from the
// middle of a large proof.
var resting struct {
	heapBytes atomic.Int64 // the live heap, which includes the inputs of that proof
	peakBytes atomic.Int64 // the predicted peak of that proof
}

// restingBytes also follows a heap that has shrunk since that measurement, for example by an evicted key.
func restingBytes() int64 { return min(resting.heapBytes.Load(), liveHeapBytes()) }

func heapHasGrown() bool {
	return runtimeBytes("/memory/classes/heap/objects:bytes") > restingBytes()+growthBytes
}

// RetainWithinPeak is Retain for a process that aims to stay within KeptPeak(f), however high its limit is. A mapped
// file takes fileBytes of that memory.
func RetainWithinPeak(f stark.Footprint, fileBytes, limit int64) (onStage func(stark.Stage)) {
	const (
		gcOvershootBytes = 8 << 20  // the heap passes its limit by this much before the collector catches up
		overheadBytes    = 12 << 20 // the runtime's own structures, and enough garbage between two collections
	)
	memory.Keep(keptBufferBytes(f))
	memory.Shed() // Give back the kept buffers beyond that amount.
	releaseProgramOnce()
	setGCPercent(max(initialGCPercent(), relaxedGCPercent))
	followsLargerProof := resting.peakBytes.Load() > f.Peak+growthBytes // Its inputs are garbage now.
	if followsLargerProof || heapHasGrown() {
		runtime.GC()
		resting.heapBytes.Store(liveHeapBytes())
		resting.peakBytes.Store(f.Peak)
	}
	// The heap gets what everything else leaves of KeptPeak.
	nonHeapBytes := keptBufferBytes(f) + fileBytes + residentProgramBytes + gcOvershootBytes
	predictedHeap := KeptPeak(f) - nonHeapBytes
	// The prediction omits the keys of other circuits and a waiting job, so the heap may need more. It then gets
	// more, as far as the process's limit allows.
	neededHeap := restingBytes() + f.Heap + overheadBytes
	heapLimit := min(max(predictedHeap, neededHeap), limit-nonHeapBytes)
	debug.SetMemoryLimit(heapLimit)
	if runtimeHeldBytes() > heapLimit {
		debug.FreeOSMemory()
	}
	return func(s stark.Stage) {
		// The previous stage's large arrays are now garbage. Collect them before the next stage allocates its arrays.
		if (s == stark.StageCommit || s == stark.StageReduce) && heapHasGrown() {
			runtime.GC()
		}
	}
}
