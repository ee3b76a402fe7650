package steps

import (
	"math/bits"

	"rpp-node/prover/engine/gpusize"
	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/engine/shard/divided"
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/system"
)

// commitment is the extended matrices of a round. Those of one height lie side by side in one buffer, as
// a leaf reads them. If the tree has salts, these follow each matrix.
type commitment struct {
	mats    []view       // empty for those of the crown
	byTable map[int]view // but for a quotient
	blocks  map[int]view // by height
	checked bool         // by checkInputs
}

// commitment returns the rows of a round; none if the job has no such round.
func (r *run[T]) commitment(k system.RoundKind) *commitment {
	if c := r.commitments[k]; c != nil {
		return c
	}
	if r.job.Round(k) == nil {
		return new(commitment)
	}
	c := r.allocate(k)
	for mat, v := range c.mats {
		if v.width == 0 {
			continue
		}
		masks, salts := r.masksOf(v, k, mat), r.saltsOf(v, k, mat)
		r.uploadOnce(masks, k, mat)
		r.placeRandom(masks)
		r.fill(v, k, mat)
		r.uploadOnce(salts, k, mat) // while the GPU extends the matrix
		r.placeRandom(salts)
	}
	delete(r.allocated, k)
	r.commitments[k] = c
	return c
}

// allocate returns the buffers of a commitment that has not been made.
func (r *run[T]) allocate(k system.RoundKind) *commitment {
	if c := r.allocated[k]; c != nil {
		return c
	}
	j, round := r.job, r.job.Round(k)
	c := &commitment{mats: make([]view, len(round.Mats)), byTable: map[int]view{}, blocks: map[int]view{}}
	widths, salt := map[int]int{}, gpusize.SaltOf(j, k)
	for i, m := range round.Mats {
		if height := 1 << j.LDELog(&m); j.Sharded(&m) {
			c.mats[i] = view{column: widths[height], down: 1, across: height, height: height, width: m.Width}
			widths[height] += m.Width + salt
		}
	}
	var buffers []driver.Buffer
	for height, width := range widths {
		c.blocks[height] = r.newColumns(height, width)
		buffers = append(buffers, c.blocks[height].buffer)
	}
	if k == system.Preprocessed {
		r.settle(preprocessedKeyOf(j), c, buffers...)
	} else if j.Sys.Hides() {
		r.FenceIfBusy(buffers...)
	}
	for i, m := range round.Mats {
		if v := &c.mats[i]; j.Sharded(&m) {
			v.buffer = c.blocks[v.height].buffer
			c.byTable[m.Table] = *v
		}
	}
	r.allocated[k] = c
	return c
}

// fill makes a matrix of a round, whose masks are in their places.
func (r *run[T]) fill(v view, k system.RoundKind, mat int) {
	f, m := r.x.Base, &r.job.Round(k).Mats[mat]
	layout, shift := &r.job.Sys.Layout.Tables[m.Table], f.Generator()
	log, plain := r.job.LogHeights[m.Table], v.columns(0, m.Width-r.job.Sys.RandomColumns(k)) // without masks
	switch k {
	case system.Preprocessed:
		r.fillKey(v, mat)
		return
	case system.Main:
		r.fillTrace(v, plain, mat)
		return
	case system.Permutation:
		r.lookups(plain, m.Table)
	case system.Quotient: // chunk c has its values on g·w^c·H
		r.chunk(plain, mat)
		shift = f.Exp(f.RootInv(log+layout.LogChunks), uint64(m.Chunk))
	}
	if k == system.Quotient && r.job.Sys.Hides() {
		r.maskChunk(v.rows(0, 1<<m.LogHeight), mat)
	}
	r.extend(v, m.LogHeight, shift)
}

// fillKey makes a preprocessed matrix. A divided key has only the values, which the GPU extends.
func (r *run[T]) fillKey(v view, mat int) {
	j := r.job
	if j.Prep.Cache == nil {
		r.uploadMatrix(j.Prep.LDE[mat], ntt.Reversed, v)
		return
	}
	m := &j.Round(system.Preprocessed).Mats[mat]
	values := divided.CopyValues(j.Sys, m.Table, 0, tree.Sequential)
	defer values.Put()
	r.uploadMatrix(values, ntt.Natural, v)
	r.extend(v, m.LogHeight, r.x.Base.Generator())
}

// fillTrace makes a matrix of the main round, whose columns without masks are plain. The extension begins while the
// trace is uploaded.
func (r *run[T]) fillTrace(v, plain view, mat int) {
	m, to := &r.job.Round(system.Main).Mats[mat], []view{plain}
	if r.job.Sys.Layout.Tables[m.Table].Width() > 0 {
		r.unextended[m.Table] = r.newColumns(1<<r.job.LogHeights[m.Table], plain.width)
		to = append(to, r.unextended[m.Table])
	}
	list, begun := passes(m.LogHeight, sectorBits), 0
	// A launch waits for about as many neighbouring cells as a strip has, which are enough tiles to fill a large GPU.
	step := 1 << bits.Len(uint((r.stripCells-1)/v.width))
	r.shipTrace(m.Table, to, func(from, to int) { begun += r.beginTransform(v, list, from/step*step, to/step*step) })
	r.transform(v, list, begun, true, r.x.Base.Generator())
}
