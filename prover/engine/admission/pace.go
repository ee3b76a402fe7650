package admission

import (
	"runtime"
	"runtime/debug"
	"sync"
)

// This file sets the pace of the garbage collector, which is the setting GOGC.

// relaxedGCPercent is Go's default GOGC, which is used when there is enough memory. The program's own lower
// setting keeps peaks low, but costs a small proof a twentieth of its time.
const relaxedGCPercent = 100

// A process that allows garbage collects after allowedGarbageBytes more than its pace alone would allow. Go derives the
// size at which it first collects from GOGC, so smallHeapGCPercent keeps that size at 12 MiB.
const (
	allowedGarbageBytes = 10 << 20
	smallHeapGCPercent  = 300
)

var pace struct {
	sync.Mutex
	initial        int // the process's own setting
	knowsInitial   bool
	allowedPercent int // the present setting while the process allows garbage, and otherwise 0
}

// SetPace sets the process's own GOGC, to which a proof returns whenever memory is short.
func SetPace(percent int) {
	pace.Lock()
	defer pace.Unlock()
	pace.initial, pace.knowsInitial, pace.allowedPercent = percent, true, 0
	debug.SetGCPercent(percent)
}

// AllowGarbage is SetPace for a process whose memory nobody has limited. GOGC is relative to the live heap, so a low
// setting alone would make a command with a heap of a few MiB collect all the time. The allowance ends when SetPace is
// called, or when a proof chooses its own pace.
func AllowGarbage(percent int) {
	pace.Lock()
	defer pace.Unlock()
	pace.initial, pace.knowsInitial = percent, true
	allowGarbageAt(smallHeapGCPercent)
}

// allowGarbageAt changes the setting, and arranges to adapt it after the next collection. The caller holds the lock.
func allowGarbageAt(percent int) {
	if percent != pace.allowedPercent { // A change stops all goroutines.
		pace.allowedPercent = percent
		debug.SetGCPercent(percent)
	}
	runtime.AddCleanup(new(*byte), followLiveHeap, struct{}{})
}

func followLiveHeap(struct{}) {
	pace.Lock()
	defer pace.Unlock()
	if pace.allowedPercent != 0 {
		allowGarbageAt(allowingGCPercent(pace.initial, liveHeapBytes()))
	}
}

// allowingGCPercent adds allowedGarbageBytes to a pace. For example, 20 becomes 120 for a live heap of 10 MiB.
func allowingGCPercent(percent int, liveBytes int64) int {
	return min(percent+int(100*allowedGarbageBytes/max(liveBytes, 1)), max(percent, smallHeapGCPercent))
}

// initialGCPercent returns the GOGC setting that the process had before a proof changed it.
func initialGCPercent() int {
	pace.Lock()
	defer pace.Unlock()
	if !pace.knowsInitial {
		pace.initial, pace.knowsInitial = debug.SetGCPercent(relaxedGCPercent), true
		debug.SetGCPercent(pace.initial)
	}
	return pace.initial
}

// setGCPercent sets the pace of a proof.
func setGCPercent(percent int) {
	pace.Lock()
	defer pace.Unlock()
	pace.allowedPercent = 0
	debug.SetGCPercent(percent)
}

// endAllowance returns a process that allows garbage to its own pace.
func endAllowance() {
	pace.Lock()
	defer pace.Unlock()
	if pace.allowedPercent != 0 {
		pace.allowedPercent = 0
		debug.SetGCPercent(pace.initial)
	}
}
