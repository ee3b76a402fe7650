//go:build !unix

package memory

import (
	"runtime"
	"syscall"
)

// wasmBytes is the address space of a WebAssembly module.
const wasmBytes = 4 << 30

// allocate takes the buffers of Windows and WebAssembly from the Go heap.
func allocate(size int) ([]byte, error) {
	if err := probe(int64(size)); err != nil {
		return nil, err
	}
	return make([]byte, size), nil
}

// probe knows only the limit of WebAssembly, because the Go heap has no allocation that may fail.
func probe(bytes int64) error {
	if runtime.GOARCH != "wasm" {
		return nil
	}
	var stats runtime.MemStats
	runtime.ReadMemStats(&stats)
	if int64(stats.Sys-stats.HeapIdle)+bytes > wasmBytes {
		return syscall.ENOMEM
	}
	return nil
}

// mappingsAreLimited is false, because these buffers lie in the Go heap, whose address space never shrinks.
func mappingsAreLimited() bool { return false }

// unmapRegion leaves the region to the garbage collector, which would leave a witness in the process.
func unmapRegion(r region) { wipe(r.words) }

// renew cannot replace pages of the Go heap.
func renew([]uint32) bool { return false }
