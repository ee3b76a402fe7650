package gpu

import (
	"cmp"

	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/shard"
	"rpp-node/prover/system"
)

// pool keeps buffers for the next job: to allocate and to free makes a GPU wait.
type pool struct {
	live                 map[driver.Buffer]int   // their words
	idle                 map[int][]driver.Buffer // by words
	liveBytes, idleBytes int64
}

// pageWords divides every buffer, so that small ones are alike.
const pageWords = 1 << 10

// Room is the memory that jobs may take: not what the driver needs for its context and the kernels, and no more
// than lets Admits keep each commitment within one buffer.
func Room(i Info) int64 {
	return min(i.MemoryBytes-min(i.MemoryBytes/8, 1<<30), cmp.Or(2*i.BufferBytes, i.MemoryBytes))
}

// alloc returns a buffer with anything in it. It lives until the job ends, unless it is freed.
func (d *Device) alloc(words int) (b driver.Buffer) {
	if d.err != nil {
		return 0
	}
	words = pieces(max(words, 1), pageWords) * pageWords
	bytes := 4 * int64(words)
	if idle := d.idle[words]; len(idle) > 0 {
		b, d.idle[words] = idle[len(idle)-1], idle[:len(idle)-1]
		d.idleBytes -= bytes
	} else {
		if d.liveBytes+d.idleBytes+bytes > Room(d.Info) {
			if d.Trim(); d.err != nil {
				return 0
			}
		}
		if b, d.err = d.driver.Alloc(words); d.err != nil {
			return 0
		}
	}
	d.live[b] = words
	d.liveBytes += bytes
	d.usage.PeakBytes = max(d.usage.PeakBytes, d.liveBytes)
	return b
}

// free takes buffers back. Kernels that still use them run before any that is given them next.
func (d *Device) free(buffers ...driver.Buffer) {
	for _, b := range buffers {
		if words, ok := d.live[b]; ok {
			delete(d.live, b)
			d.idle[words] = append(d.idle[words], b)
			d.liveBytes, d.idleBytes = d.liveBytes-4*int64(words), d.idleBytes+4*int64(words)
		}
	}
}

// Trim gives back the buffers that no job has. They are overwritten first: a driver may hand them to
// another process as they are, with a witness in them.
func (d *Device) Trim() {
	for words, idle := range d.idle {
		for _, b := range idle {
			before := d.err
			d.err = nil // which would leave this one unwiped
			d.wipe(view{buffer: b, down: 1, across: words / pageWords, height: words / pageWords, width: pageWords})
			d.err = cmp.Or(before, d.err, d.driver.Free(b))
		}
	}
	clear(d.idle)
	d.idleBytes = 0
}

// Admits is the most that a proof may take on a processor, if it is to fit a GPU with that room, and a host
// that may have to finish it; 0 for a host without a bound.
func Admits(room, host int64) int64 { return min(room/2, cmp.Or(host/5*2, room)) }

// Footprint bounds the bytes that a job takes on a device.
func Footprint(j *shard.Job) int64 {
	const tree, small = 2 * 8, 2 << 20 // words of a tree for each leaf; pages, constants and samples
	s, top := j.Sys, j.LogMax()
	// Commitments are kept to the end. Beside them: traces for the lookups; a matrix on its way, the
	// registers of a program or the parts of an opening; at last the codewords.
	kept, traces, passing, words := small+2<<top, 0, 0, 0
	for _, r := range j.Rounds {
		if id := (shard.TreeID{Round: r.Kind}); j.Cut(id) {
			kept += tree << j.LogLeaves(id)
		}
		for _, m := range r.Mats {
			if !j.Sharded(&m) {
				continue
			}
			values := m.Width << m.LogHeight
			kept += m.Width << j.LDELog(&m)
			switch {
			case r.Kind == system.Preprocessed:
				values <<= s.FRI.LogBlowup
			case r.Kind == system.Main && s.Layout.Tables[m.Table].Width() > 0:
				traces += values
			}
			passing = max(passing, values, scratchWords+s.Ext.D<<j.LDELog(&m))
		}
	}
	for _, h := range j.CutHeights() {
		words += s.Ext.D << h
	}
	for id := (shard.TreeID{Folding: true}); j.Cut(id); id.Index++ {
		words += (s.Ext.D + tree) << j.LogLeaves(id)
	}
	return 4 * int64(kept+max(traces+passing, words+2*s.Ext.D<<top))
}
