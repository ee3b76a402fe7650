package host

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
)

const (
	// aimedBytes is the memory within which LimitGarbage keeps the runtime if it can. It leaves room in a voter's 2 GiB.
	aimedBytes = 1408 << 20
	// leastGarbageDivisor leaves at least an eighth of the live data for garbage.
	leastGarbageDivisor = 8
)

// LimitGarbage makes the runtime collect earlier and return free memory sooner once the process nears aimedBytes. A fixed
// memory limit would make it collect without a pause once the live data exceeds that limit, which is legitimate on a
// larger machine, so the limit follows the live data. It does nothing if the user has set GOGC or GOMEMLIMIT.
func LimitGarbage() {
	if os.Getenv("GOGC") == "" && os.Getenv("GOMEMLIMIT") == "" {
		followLiveData(0)
	}
}

// followLiveData sets the limit, and arranges to run again after the next collection.
func followLiveData(present int64) {
	limit := memoryLimitFor(LiveHeapBytes(), runtimeOverheadBytes())
	if limit != present { // Setting the limit stops all goroutines.
		debug.SetMemoryLimit(limit)
	}
	runtime.AddCleanup(new(*byte), followLiveData, limit)
}

func memoryLimitFor(liveBytes, overheadBytes int64) int64 {
	return max(aimedBytes, liveBytes+liveBytes/leastGarbageDivisor+overheadBytes)
}

// runtimeOverheadBytes returns the memory that counts toward the limit, but that the runtime cannot use for the heap.
func runtimeOverheadBytes() int64 {
	samples := []metrics.Sample{
		{Name: "/memory/classes/total:bytes"},
		{Name: "/memory/classes/heap/objects:bytes"},
		{Name: "/memory/classes/heap/free:bytes"},
		{Name: "/memory/classes/heap/released:bytes"},
	}
	metrics.Read(samples)
	overhead := int64(samples[0].Value.Uint64())
	for _, s := range samples[1:] {
		overhead -= int64(s.Value.Uint64())
	}
	return overhead
}
