package gpu

import "rpp-node/prover/gpu/internal/driver"

// Matrices, masks and salts can be many times as large as the staging area, and that area is used again only after all
// kernels have ended. They therefore pass through two pinned blocks of their own. The host fills one block while the
// other is uploaded, and waits only for uploads. The blocks also stay in the host's cache, and are soon wiped.

// doubleBlocks is the number of blocks of a doubleBuffer.
const doubleBlocks = 2

// doubleBuffer is the pinned memory for matrices, masks and salts.
type doubleBuffer struct {
	blocks    [doubleBlocks][]uint32 // nil until they are needed
	dirty     [doubleBlocks]int      // words since the last Wipe
	current   int                    // the block that is being filled
	used      int                    // words of that block
	otherBusy bool                   // an upload may still read the other block
}

// doubleWords is how much of a block is filled before the other block takes over.
func (d *Device) doubleWords() int { return min(blockWords, d.stripWords) }

// stageDouble returns pinned memory for at most blockWords words, which the caller passes to uploadDouble next.
// After an error it is empty.
func (d *Device) stageDouble(words int) []uint32 {
	b := &d.double
	if d.err == nil && b.used > 0 && b.used+words > d.doubleWords() {
		b.current, b.used, b.otherBusy = 1-b.current, 0, true
	}
	if d.err == nil && b.blocks[b.current] == nil {
		d.usage.Waits++
		b.blocks[b.current], d.err = d.driver.Pin(blockWords)
	}
	if d.err != nil {
		return nil
	}
	pinned := b.blocks[b.current][b.used:][:words]
	b.used += pieces(words, alignWords) * alignWords
	b.dirty[b.current] = max(b.dirty[b.current], b.used)
	return pinned
}

// uploadDouble uploads a result of stageDouble beside the kernels. A wait covers all earlier uploads, so the last chance to
// wait for the other block alone is before the first upload from the current block.
func (d *Device) uploadDouble(b driver.Buffer, at int, pinned []uint32) {
	if d.double.otherBusy {
		d.usage.Waits++
		d.err = d.driver.WaitUploads()
		d.double.otherBusy = d.err != nil
	}
	if d.err == nil {
		d.usage.Uploaded += 4 * int64(len(pinned))
		d.err, d.queued = d.driver.Upload(b, at, pinned, true), true
	}
}

// sendDouble is send through the double buffer.
func (d *Device) sendDouble(b driver.Buffer, s strip) {
	d.fenceIfBusy(b)
	for at := 0; at < s.cells(); at += blockWords {
		pinned := d.stageDouble(min(blockWords, s.cells()-at))
		if d.err != nil {
			return
		}
		d.copyCells(pinned, s, at)
		d.uploadDouble(b, at, pinned)
	}
}

// wipe overwrites what uploads have left in the blocks. The GPU never writes to them.
func (b *doubleBuffer) wipe() {
	for i, block := range b.blocks {
		clear(block[:b.dirty[i]])
		b.dirty[i] = 0
	}
}
