package hardware

import (
	"cmp"
	"slices"
	"unsafe"

	"rpp-node/prover/gpu/internal/driver"
)

// The host usually gathers each strip of a trace in pinned blocks. If the trace itself lies in pinned memory, the GPU's
// copy engine gathers the strips instead, and the host neither copies nor waits.

// Register pins memory that will hold the traces of several jobs. It takes longer than copying that memory once.
// The memory must lie outside the Go heap, and must keep its pages until Unregister or Trim. Wipe leaves its contents to
// the caller. Jobs work as before if the driver refuses.
func (c *GPU) Register(words []uint32) error {
	c.Counts.Waits++
	err := c.Driver.Register(words)
	if err == nil {
		c.registered = append(c.registered, words)
	}
	return err
}

// Unregister undoes Register between two jobs. It ignores memory that is not registered.
func (c *GPU) Unregister(words []uint32) {
	at := slices.IndexFunc(c.registered, func(r []uint32) bool { return &r[0] == &words[0] })
	if at < 0 {
		return
	}
	c.despiteFailure(c.Drain)
	c.Counts.Waits++
	c.Err = cmp.Or(c.Err, c.Driver.Unregister(words))
	c.registered = slices.Delete(c.registered, at, at+1)
}

// readsInPlace reports whether the GPU can read a strip where it lies.
func (c *GPU) readsInPlace(s Strip) bool {
	address := func(words []uint32) uintptr { return uintptr(unsafe.Pointer(unsafe.SliceData(words))) }
	contains := func(r []uint32) bool {
		return address(r) <= address(s.Words) && address(s.Words)+4*uintptr(len(s.Words)) <= address(r)+4*uintptr(len(r))
	}
	return (s.Height == 1 || s.Stride <= driver.MaxStride) && slices.ContainsFunc(c.registered, contains)
}

// sendInPlace is sendDouble for a strip that the GPU can read where it lies.
func (c *GPU) sendInPlace(b driver.Buffer, s Strip) {
	c.FenceIfBusy(b)
	if c.Err != nil {
		return
	}
	c.Counts.Uploaded += 4 * int64(s.Size())
	c.queued = true
	if s.Height == 1 {
		c.Err = c.Driver.Upload(b, 0, s.Words[:s.Width], true)
	} else {
		c.Err = c.Driver.UploadRows(b, s.Words, s.Height, s.Width, s.Stride)
	}
}
