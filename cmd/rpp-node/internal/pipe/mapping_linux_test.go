package pipe

import (
	"io"
	"os"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// A pinned page outlives its removal from the file, so the GPU may use a mapping only while the file keeps its size.
func TestReusedMemoryIsPinnedUntilItsSizeChanges(t *testing.T) {
	dev := &fakeGPU{t: t}
	g := NewGPU(dev.open)
	g.name = "cuda:0"
	c := serveWith(t, &Server{GPU: g, MemoryBytes: 64 << 30, Available: func() int64 { return 64 << 30 }})
	shared := os.NewFile(uintptr(must(unix.MemfdCreate("traces", unix.MFD_CLOEXEC))), "traces")
	defer shared.Close()
	c.newMemory = func() *os.File {
		must(shared.Seek(0, io.SeekStart))
		return os.NewFile(uintptr(must(unix.Dup(int(shared.Fd())))), "traces")
	}
	for i, call := range []struct{ size, width, pinnedJobs int }{{8, 256, 0}, {8, 272, 1}, {8, 128, 2}, {6, 256, 2}} {
		must(0, shared.Truncate(int64(call.size*mib)))
		if a := c.prove(newJob(12, call.width, uint64(i))); !a.returned || int(dev.pinnedJobs.Load()) != call.pinnedJobs {
			t.Errorf("call %d: the memory is returned: %t, and %d jobs have read pinned memory", i, a.returned, dev.pinnedJobs.Load())
		}
	}
	for dev.pins.Load() != 0 {
		time.Sleep(time.Millisecond)
	}
}
