package admission

import (
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/platform/memory"
)

// A process that takes part in a split proof (one that several processes compute together) would spend a fifth of its
// time on page faults if every buffer got new pages. It therefore recycles: a new buffer takes the pages of freed
// buffers, even those of the previous proof. The engine chooses this policy for an attempt that takes over the
// traces' memory or reads it in place, if the process is to keep its buffers between proofs and is not in frugal (low-memory) mode,
// unless RetainWithinPeak applies.
//
// Recycling must not make the process too large. The predicted footprint is no guide to its size, because it includes
// all the rows that the participant might take over from others. The process therefore measures its memory before the
// proof and at each stage. With a limit of 8 GiB, it acts as follows:
//
//	memory in use   unused pages                                             garbage collection
//	up to 2 GiB     stay                                                     is relaxed (recyclingGCPercent)
//	over 2 GiB      are released before the proof and in stages that peak    has the process's initial setting

// A participant keeps unused memory only while it uses at most 1/recycleLimitDivisor of the memory limit. The rest
// stays free for the next witness, and for an urgent job that pauses the split.
const recycleLimitDivisor = 4

// Recycle applies this policy to the process. The caller must call onStage for each stage of the proof. limit is the
// memory limit in bytes. witnessBytes is the size of a witness that exists beside the buffers until the proof has moved
// the traces out of it.
func Recycle(f stark.Footprint, witnessBytes, limit int64) (onStage func(stark.Stage)) {
	memory.Recycle(recycledBytes(f, witnessBytes, limit))
	adaptToUsage := func(mayRelease bool) {
		mapped, _ := memory.Mapped()
		usedBytes := programBytes + mapped + runtimeHeldBytes()
		if limit == 0 || usedBytes <= limit/recycleLimitDivisor {
			// There is memory to spare, so collect garbage less often.
			setGCPercent(max(initialGCPercent(), recyclingGCPercent(liveHeapBytes())))
			return
		}
		setGCPercent(initialGCPercent())
		if mayRelease {
			memory.Trim()
			releaseUnused()
		}
	}
	// Releasing is slow, so it is allowed only now and in the stages in which memory can peak.
	adaptToUsage(true /* mayRelease */)
	return func(s stark.Stage) {
		adaptToUsage(mayPeak(s))
		limitHeap(f, s, limit)
	}
}

// recycledBytes returns how many bytes of buffers Recycle keeps mapped. A limit of 0 means no limit. For example, with
// 3 GiB of predicted buffers, a limit of 8 GiB and a witness of 0.5 GiB, it returns min(3, 8/4) - 0.5 = 1.5 GiB.
func recycledBytes(f stark.Footprint, witnessBytes, limit int64) int64 {
	budget := f.Buffers
	if limit != 0 {
		budget = min(budget, limit/recycleLimitDivisor)
	}
	return max(0, budget-witnessBytes)
}

// recyclingGCPercent returns a GOGC setting that lets at most 16 MiB of garbage pile up: 100 for a live heap of up to
// 16 MiB, and 10 for one of 160 MiB. GOGC is relative to the live heap, so with a fixed setting, a large proving key
// would let the garbage of a whole proof take new pages.
func recyclingGCPercent(liveBytes int64) int {
	const garbageBytes = 16 << 20
	return int(relaxedGCPercent * garbageBytes / max(liveBytes, garbageBytes))
}
