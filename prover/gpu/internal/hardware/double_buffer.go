package hardware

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

// StageDouble returns pinned memory for at most BlockWords words, which the caller passes to UploadDouble next.
// After an error it is empty.
func (c *GPU) StageDouble(words int) []uint32 {
	b := &c.double
	if c.Err == nil && b.used > 0 && b.used+words > c.DoubleWords {
		b.current, b.used, b.otherBusy = 1-b.current, 0, true
	}
	if c.Err == nil && b.blocks[b.current] == nil {
		c.Counts.Waits++
		b.blocks[b.current], c.Err = c.Driver.Pin(BlockWords)
	}
	if c.Err != nil {
		return nil
	}
	pinned := b.blocks[b.current][b.used:][:words]
	b.used += Pieces(words, alignWords) * alignWords
	b.dirty[b.current] = max(b.dirty[b.current], b.used)
	return pinned
}

// UploadDouble uploads a result of StageDouble beside the kernels. A wait covers all earlier uploads, so the last chance to
// wait for the other block alone is before the first upload from the current block.
func (c *GPU) UploadDouble(b driver.Buffer, at int, pinned []uint32) {
	if c.double.otherBusy {
		c.Counts.Waits++
		c.Err = c.Driver.WaitUploads()
		c.double.otherBusy = c.Err != nil
	}
	if c.Err == nil {
		c.Counts.Uploaded += 4 * int64(len(pinned))
		c.Err, c.queued = c.Driver.Upload(b, at, pinned, true), true
	}
}

// sendDouble is send through the double buffer.
func (c *GPU) sendDouble(b driver.Buffer, s Strip) {
	c.FenceIfBusy(b)
	for at := 0; at < s.Size(); at += BlockWords {
		pinned := c.StageDouble(min(BlockWords, s.Size()-at))
		if c.Err != nil {
			return
		}
		c.copyStrip(pinned, s, at)
		c.UploadDouble(b, at, pinned)
	}
}

// wipe overwrites what uploads have left in the blocks. The GPU never writes to them.
func (b *doubleBuffer) wipe() {
	for i, block := range b.blocks {
		clear(block[:b.dirty[i]])
		b.dirty[i] = 0
	}
}
