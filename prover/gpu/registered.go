package gpu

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
func (d *Device) Register(words []uint32) error {
	d.usage.Waits++
	err := d.driver.Register(words)
	if err == nil {
		d.registered = append(d.registered, words)
	}
	return err
}

// Unregister undoes Register between two jobs. It ignores memory that is not registered.
func (d *Device) Unregister(words []uint32) {
	at := slices.IndexFunc(d.registered, func(r []uint32) bool { return &r[0] == &words[0] })
	if at < 0 {
		return
	}
	d.despiteFailure(d.drain)
	d.usage.Waits++
	d.err = cmp.Or(d.err, d.driver.Unregister(words))
	d.registered = slices.Delete(d.registered, at, at+1)
}

// readsInPlace reports whether the GPU can read a strip where it lies.
func (d *Device) readsInPlace(s strip) bool {
	address := func(words []uint32) uintptr { return uintptr(unsafe.Pointer(unsafe.SliceData(words))) }
	contains := func(r []uint32) bool {
		return address(r) <= address(s.words) && address(s.words)+4*uintptr(len(s.words)) <= address(r)+4*uintptr(len(r))
	}
	return (s.height == 1 || s.stride <= driver.MaxStride) && slices.ContainsFunc(d.registered, contains)
}

// sendInPlace is sendDouble for a strip that the GPU can read where it lies.
func (d *Device) sendInPlace(b driver.Buffer, s strip) {
	if d.fenceIfBusy(b); d.err != nil {
		return
	}
	d.usage.Uploaded += 4 * int64(s.cells())
	d.queued = true
	if s.height == 1 {
		d.err = d.driver.Upload(b, 0, s.words[:s.width], true)
	} else {
		d.err = d.driver.UploadRows(b, s.words, s.height, s.width, s.stride)
	}
}
