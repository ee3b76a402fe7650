package hardware

import (
	"cmp"
	"slices"

	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/internal/parallel"
)

// Sizes of the staging area and of the copies through it.
const (
	BlockWords  = 2 << 20           // pinned at a time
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
	double      doubleBuffer
	registered  [][]uint32 // the caller's pinned memory; see Register

	// Workers, if set, copy the large uploads of the job.
	Workers parallel.Loop
	// DoubleWords is how much of a block of the double buffer is filled before the other block takes over. It is at most BlockWords.
	DoubleWords int
}

// arrival is a download that has yet to be copied out of the staging area.
type arrival struct{ to, pinned []uint32 }

// stage returns pinned memory for so many words, or for a first part of them. After an error it is empty.
func (c *GPU) stage(words int) []uint32 {
	if c.Err == nil && c.used == len(c.blocks)*BlockWords && !c.pin() {
		c.Drain()
	}
	if c.Err != nil {
		return nil
	}
	rest := c.blocks[c.used/BlockWords][c.used%BlockWords:]
	words = min(words, len(rest))
	c.used += Pieces(words, alignWords) * alignWords
	c.dirty, c.queued = max(c.dirty, c.used), true
	return rest[:words]
}

// pin adds a block to the staging area, and reports whether it could. Only the first block is indispensable.
func (c *GPU) pin() bool {
	if len(c.blocks) == maxBlocks {
		return false
	}
	c.Counts.Waits++
	block, err := c.Driver.Pin(BlockWords)
	if err == nil {
		c.blocks = append(c.blocks, block)
	} else if len(c.blocks) == 0 {
		c.Err = err
	}
	return err == nil
}

// Upload returns a new buffer with these words. The caller may change them at once.
func (c *GPU) Upload(words []uint32) driver.Buffer {
	c.Submit()
	b := c.Alloc(len(words))
	c.send(b, ContiguousStrip(words))
	return b
}

// send fills the beginning of a buffer that no launch has used since it was allocated, or since the last fence. If
// earlier kernels do not use the buffer either, the copy runs beside them.
func (c *GPU) send(b driver.Buffer, s Strip) {
	overlap := !c.busy[b]
	for at := 0; at < s.Size(); {
		pinned := c.stage(s.Size() - at)
		if c.Err != nil {
			return
		}
		c.copyStrip(pinned, s, at)
		c.Counts.Uploaded += 4 * int64(len(pinned))
		c.Err = c.Driver.Upload(b, at, pinned, overlap)
		at += len(pinned)
	}
}

// copyStrip fills dst with the words of a strip from number at on.
func (c *GPU) copyStrip(dst []uint32, s Strip, at int) {
	if c.Workers == nil || len(dst) <= copyWords {
		s.Read(dst, at)
		return
	}
	parallel.Blocks(c.Workers, len(dst), copyWords, func(from, to int) { s.Read(dst[from:to], at+from) })
}

// Fence makes later uploads wait for the launches so far. The buffers that these launches use can then be
// filled again beside later launches.
func (c *GPU) Fence() {
	c.Submit()
	if c.Err == nil {
		c.Err = c.Driver.Fence()
		clear(c.busy)
	}
}

// FenceIfBusy lets uploads to new buffers run beside later launches, even if queued launches still use these buffers.
func (c *GPU) FenceIfBusy(buffers ...driver.Buffer) {
	if slices.ContainsFunc(buffers, func(b driver.Buffer) bool { return c.busy[b] }) {
		c.Fence()
	}
}

// Download fills a slice with words of a buffer by the next Wait. The buffer may be freed at once.
func (c *GPU) Download(to []uint32, b driver.Buffer, from int) {
	if len(to) < directWords {
		c.words.fetch(fetchArgs{to: to, from: b, first: from})
		return
	}
	c.Submit()
	c.receive(b, from, to)
}

// receive downloads consecutive words of a buffer into slices, which are not empty.
func (c *GPU) receive(b driver.Buffer, from int, to ...[]uint32) {
	end := from
	for _, words := range to {
		end += len(words)
	}
	for from < end {
		pinned := c.stage(end - from)
		if c.Err != nil {
			return
		}
		c.Counts.Downloaded += 4 * int64(len(pinned))
		c.Err = c.Driver.Download(pinned, b, from)
		for from += len(pinned); len(pinned) > 0; {
			n := min(len(pinned), len(to[0]))
			c.arrivals = append(c.arrivals, arrival{to[0], pinned[:n]})
			if pinned, to[0] = pinned[n:], to[0][n:]; len(to[0]) == 0 {
				to = to[1:]
			}
		}
	}
}

// Wait completes all downloads, and does not wait for the GPU if there are none. If the GPU has work, it first calls
// meanwhile, unless that is nil.
func (c *GPU) Wait(meanwhile func()) {
	c.collect()
	if meanwhile != nil && c.queued {
		c.Flush()
		meanwhile()
	}
	if len(c.arrivals) > 0 {
		c.Drain()
	}
	c.arrivals = nil
}

// Drain waits until the GPU has done all queued work, and empties the staging area.
func (c *GPU) Drain() {
	if c.Err != nil || !c.queued {
		return
	}
	c.Counts.Waits++
	c.Err = c.Driver.Wait()
	if c.Err != nil {
		return
	}
	for _, a := range c.arrivals {
		copy(a.to, a.pinned)
	}
	c.arrivals = nil
	c.used = 0
	c.queued = c.in != nil
	c.double.current, c.double.used = 0, 0
	if !c.queued { // launches that are still held may use the buffers that have been freed
		clear(c.busy)
	}
}

// wipeStaging overwrites what copies have left in the staging area.
func (c *GPU) wipeStaging() {
	for i, block := range c.blocks[:Pieces(c.dirty, BlockWords)] {
		clear(block[:min(BlockWords, c.dirty-i*BlockWords)])
	}
	c.dirty = c.used // not zero if the GPU has failed, and may still write there
	c.double.wipe()
}

// unpin gives the staging area back, and unregisters the caller's memory.
func (c *GPU) unpin() {
	for len(c.registered) > 0 {
		c.Unregister(c.registered[0])
	}
	for _, block := range slices.Concat(c.blocks, c.double.blocks[:]) {
		if block != nil {
			c.Counts.Waits++
			c.Err = cmp.Or(c.Err, c.Driver.Unpin(block))
		}
	}
	c.blocks = nil
	c.arrivals = nil
	c.used = 0
	c.dirty = 0
	c.double = doubleBuffer{}
}
