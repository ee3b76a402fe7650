package gpu

import (
	"rpp-node/prover/field"
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/matrix"
)

// The host derives masks and salts straight into pinned memory, and adds each piece to the checksum while the piece is
// in the cache. These uploads need no kernel, so they also go on while the GPU hashes. They avoid the staging area,
// because that is used again only after all kernels have ended.

// maskBlocks is the number of pinned blocks for masks and salts.
const maskBlocks = 2

// maskStaging is the pinned memory for masks and salts. The host fills one block while the other is uploaded.
type maskStaging struct {
	blocks    [maskBlocks][]uint32 // nil until they are needed
	dirty     [maskBlocks]int      // words since the last Wipe
	current   int                  // the block that is being filled
	used      int                  // words of that block
	otherBusy bool                 // an upload may still read the other block
}

// stageMasks returns pinned memory for at most blockWords words, which the caller passes to sendMasks next.
// After an error it is empty.
func (d *Device) stageMasks(words int) []uint32 {
	m := &d.masks
	if d.err == nil && m.used > 0 && m.used+words > d.maskWords() {
		m.current, m.used, m.otherBusy = 1-m.current, 0, true
	}
	if d.err == nil && m.blocks[m.current] == nil {
		d.usage.Waits++
		m.blocks[m.current], d.err = d.driver.Pin(blockWords)
	}
	if d.err != nil {
		return nil
	}
	pinned := m.blocks[m.current][m.used:][:words]
	m.used += pieces(words, alignWords) * alignWords
	m.dirty[m.current] = max(m.dirty[m.current], m.used)
	return pinned
}

// maskWords is how much of a block is filled before the other block takes over.
func (d *Device) maskWords() int { return min(blockWords, d.stripWords) }

// sendMasks uploads a result of stageMasks beside the kernels. A wait covers all earlier uploads, so the last chance to
// wait for the other block alone is before the first upload from the current block.
func (d *Device) sendMasks(b driver.Buffer, at int, pinned []uint32) {
	if d.masks.otherBusy {
		d.usage.Waits++
		d.err = d.driver.WaitUploads()
		d.masks.otherBusy = d.err != nil
	}
	if d.err == nil {
		d.usage.Uploaded += 4 * int64(len(pinned))
		d.err, d.queued = d.driver.Upload(b, at, pinned, true), true
	}
}

// wipe overwrites the masks and salts. The GPU never writes to these blocks.
func (m *maskStaging) wipe() {
	for i, block := range m.blocks {
		clear(block[:m.dirty[i]])
		m.dirty[i] = 0
	}
}

// derive uploads a random matrix row by row to a buffer, from word at on, and returns its checksum. No launch since
// the last fence may use these words.
func (r *run) derive(m randomMatrix, b driver.Buffer, at int) checksum {
	sum := r.newSummer(m.to.height, m.to.width)
	lines := min(sum.lines, 1<<floorLog(max(r.maskWords()/sum.words, 1))) // of an upload
	for first := 0; first < sum.lines; first += lines {
		pinned := r.stageMasks(lines * sum.words)
		if r.err != nil {
			break
		}
		cells, offset := matrix.Over(pinned, 1).Values, first*sum.words
		sum.add(first, lines, func(from, to int) []field.Elem {
			piece := cells[from-offset : to-offset]
			r.job.Masks.Fill(piece, m.stream, m.first+from)
			return piece
		})
		r.sendMasks(b, at+offset, pinned)
	}
	return sum.total()
}
