package gpu

import (
	"cmp"
	"slices"

	"rpp-node/prover/engine/device"
	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/internal/parallel"
)

// Sizes of the staging area and of the copies through it.
const (
	blockWords  = 2 << 20           // pinned at a time
	maxBlocks   = 16 - doubleBlocks // if they are full, the host waits for the GPU
	alignWords  = 64                // every copy begins at a multiple
	directWords = 1 << 16           // a smaller download joins the results of its batch
	copyWords   = 1 << 15           // a worker of the host copies so many at a time
)

// staging is the pinned host memory through which copies go, so that none makes the host wait. The
// driver never sees memory of the Go heap. The area is filled from its beginning, and is
// used again only after the GPU has done all queued work.
type staging struct {
	blocks      [][]uint32
	used, dirty int       // words since the last wait, and since the last Wipe
	queued      bool      // the GPU has been given work since the last wait
	arrivals    []arrival // downloads on their way
	sequels     []func()  // what is to be done with them
	double      doubleBuffer
	checks      []func() error // of results that have arrived; see checkLater
	registered  [][]uint32     // the caller's pinned memory; see Register
	host        device.Device  // copies large uploads on its workers; may be nil
}

// arrival is a download that has yet to be copied out of the staging area.
type arrival struct{ to, pinned []uint32 }

// stage returns pinned memory for so many words, or for a first part of them. After an error it is empty.
func (d *Device) stage(words int) []uint32 {
	if d.err == nil && d.used == len(d.blocks)*blockWords && !d.pin() {
		d.drain()
	}
	if d.err != nil {
		return nil
	}
	rest := d.blocks[d.used/blockWords][d.used%blockWords:]
	words = min(words, len(rest))
	d.used += pieces(words, alignWords) * alignWords
	d.dirty, d.queued = max(d.dirty, d.used), true
	return rest[:words]
}

// pin adds a block to the staging area, and reports whether it could. Only the first block is indispensable.
func (d *Device) pin() bool {
	if len(d.blocks) == maxBlocks {
		return false
	}
	d.usage.Waits++
	block, err := d.driver.Pin(blockWords)
	if err == nil {
		d.blocks = append(d.blocks, block)
	} else if len(d.blocks) == 0 {
		d.err = err
	}
	return err == nil
}

// upload returns a new buffer with these words. The caller may change them at once.
func (d *Device) upload(words []uint32) driver.Buffer {
	d.submit()
	b := d.alloc(len(words))
	d.send(b, contiguousStrip(words))
	return b
}

// send fills the beginning of a buffer that no launch has used since it was allocated, or since the last fence. If
// earlier kernels do not use the buffer either, the copy runs beside them.
func (d *Device) send(b driver.Buffer, s strip) {
	overlap := !d.busy[b]
	for at := 0; at < s.cells(); {
		pinned := d.stage(s.cells() - at)
		if d.err != nil {
			return
		}
		d.copyCells(pinned, s, at)
		d.usage.Uploaded += 4 * int64(len(pinned))
		d.err = d.driver.Upload(b, at, pinned, overlap)
		at += len(pinned)
	}
}

// copyCells fills dst with the cells of a strip from number at on.
func (d *Device) copyCells(dst []uint32, s strip, at int) {
	if d.host == nil || len(dst) <= copyWords {
		s.read(dst, at)
		return
	}
	parallel.Blocks(d.host.For, len(dst), copyWords, func(from, to int) { s.read(dst[from:to], at+from) })
}

// fence makes later uploads wait for the launches so far. The buffers that these launches use can then be
// filled again beside later launches.
func (d *Device) fence() {
	if d.submit(); d.err == nil {
		d.err = d.driver.Fence()
		clear(d.busy)
	}
}

// fenceIfBusy lets uploads to new buffers run beside later launches, even if queued launches still use these buffers.
func (d *Device) fenceIfBusy(buffers ...driver.Buffer) {
	if slices.ContainsFunc(buffers, func(b driver.Buffer) bool { return d.busy[b] }) {
		d.fence()
	}
}

// download returns a slice that holds words of a buffer after the next wait. The buffer may be freed at once.
func (d *Device) download(b driver.Buffer, from, count int) []field.Elem {
	out := make([]field.Elem, count)
	d.downloadTo(out, b, from)
	return out
}

// downloadTo is download into the caller's slice.
func (d *Device) downloadTo(out []field.Elem, b driver.Buffer, from int) {
	if len(out) < directWords {
		d.launch(moving, "fetch", len(out), 1, result(out), b, from)
		return
	}
	d.submit()
	d.receive(b, from, field.Words(out))
}

// receive downloads consecutive words of a buffer into slices, which are not empty.
func (d *Device) receive(b driver.Buffer, from int, to ...[]uint32) {
	end := from
	for _, words := range to {
		end += len(words)
	}
	for from < end {
		pinned := d.stage(end - from)
		if d.err != nil {
			return
		}
		d.usage.Downloaded += 4 * int64(len(pinned))
		d.err = d.driver.Download(pinned, b, from)
		for from += len(pinned); len(pinned) > 0; {
			n := min(len(pinned), len(to[0]))
			d.arrivals = append(d.arrivals, arrival{to[0], pinned[:n]})
			if pinned, to[0] = pinned[n:], to[0][n:]; len(to[0]) == 0 {
				to = to[1:]
			}
		}
	}
}

// then has the next wait call a function once the downloads have arrived, unless the job has failed. The
// functions are called in order, and must not queue work.
func (d *Device) then(sequel func()) { d.sequels = append(d.sequels, sequel) }

// checkLater leaves a check of a result to the next wait, at which the GPU has other work.
func (d *Device) checkLater(check func() error) { d.checks = append(d.checks, check) }

// runChecks makes the checks that are left. Their error replaces a driver's error, after which the CPU would go on
// from the wrong result.
func (d *Device) runChecks() {
	for _, check := range d.checks {
		d.err = cmp.Or(check(), d.err)
	}
	d.checks = nil
}

// wait completes all downloads, and does not wait for the GPU if there are none. While the GPU has work, it also makes
// the checks of earlier downloads.
func (d *Device) wait() {
	if d.collect(); len(d.checks) > 0 && d.queued {
		d.flush()
		d.runChecks()
	}
	if len(d.arrivals) > 0 {
		d.drain()
	}
	for _, sequel := range d.sequels {
		if d.err == nil {
			sequel()
		}
	}
	d.arrivals, d.sequels = nil, nil
}

// drain waits until the GPU has done all queued work, and empties the staging area.
func (d *Device) drain() {
	if d.err != nil || !d.queued {
		return
	}
	d.usage.Waits++
	if d.err = d.driver.Wait(); d.err != nil {
		return
	}
	for _, a := range d.arrivals {
		copy(a.to, a.pinned)
	}
	d.arrivals, d.used, d.queued = nil, 0, d.in != nil
	d.double.current, d.double.used = 0, 0
	if !d.queued { // launches that are still held may use the buffers that have been freed
		clear(d.busy)
	}
}

// wipeStaging overwrites what copies have left in the staging area.
func (d *Device) wipeStaging() {
	for i, block := range d.blocks[:pieces(d.dirty, blockWords)] {
		clear(block[:min(blockWords, d.dirty-i*blockWords)])
	}
	d.dirty = d.used // not zero if the GPU has failed, and may still write there
	d.double.wipe()
}

// unpin gives the staging area back, and unregisters the caller's memory.
func (d *Device) unpin() {
	for len(d.registered) > 0 {
		d.Unregister(d.registered[0])
	}
	for _, block := range slices.Concat(d.blocks, d.double.blocks[:]) {
		if block != nil {
			d.usage.Waits++
			d.err = cmp.Or(d.err, d.driver.Unpin(block))
		}
	}
	d.blocks, d.arrivals, d.used, d.dirty, d.double = nil, nil, 0, 0, doubleBuffer{}
}
