package gpu

import (
	"rpp-node/prover/gpu/internal/driver"
	"rpp-node/prover/gpusize"
	"rpp-node/prover/mask"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/ntt"
	"rpp-node/prover/shard"
	"rpp-node/prover/shard/divided"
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
func (r *run) commitment(k system.RoundKind) *commitment {
	if c := r.commitments[k]; c != nil {
		return c
	}
	j, round := r.job, r.job.Round(k)
	if round == nil {
		return new(commitment)
	}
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
		r.settle(preprocessedKey(j), &resident{preprocessed: c}, buffers...)
	}
	for i, m := range round.Mats {
		if v := &c.mats[i]; j.Sharded(&m) {
			v.buffer = c.blocks[v.height].buffer
			c.byTable[m.Table] = *v
			r.fill(*v, k, i)
			if salt > 0 {
				r.shipped[maskKey{mask.Salts, k, i}] = r.salt(v.columns(m.Width, m.Width+salt), shard.TreeID{Round: k}, i, 0)
			}
		}
	}
	r.commitments[k] = c
	return c
}

// fill makes a matrix of a round.
func (r *run) fill(v view, k system.RoundKind, mat int) {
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
	if r.job.Sys.Hides() {
		r.mask(v.rows(0, 1<<m.LogHeight), k, mat)
	}
	r.extend(v, m.LogHeight, shift)
}

// fillKey makes a preprocessed matrix. A divided key has only the values, which the GPU extends.
func (r *run) fillKey(v view, mat int) {
	j := r.job
	if divided.Of(j.Prep) == nil {
		r.ship(j.Prep.LDE[mat], ntt.Reversed, v)
		return
	}
	m := &j.Round(system.Preprocessed).Mats[mat]
	values := divided.Values(j.Sys, m.Table, 0, tree.Sequential)
	defer values.Put()
	r.ship(values, ntt.Natural, v)
	r.extend(v, m.LogHeight, r.x.Base.Generator())
}

// fillTrace makes a matrix of the main round, whose columns without masks are plain. The extension begins while the
// trace is uploaded, so the masks come first.
func (r *run) fillTrace(v, plain view, mat int) {
	m, to := &r.job.Round(system.Main).Mats[mat], []view{plain}
	if r.job.Sys.Layout.Tables[m.Table].Width() > 0 {
		r.unextended[m.Table] = r.newColumns(1<<r.job.LogHeights[m.Table], plain.width)
		to = append(to, r.unextended[m.Table])
	}
	if r.job.Sys.Hides() {
		r.mask(v.rows(0, 1<<m.LogHeight), system.Main, mat)
	}
	list, begun := passes(m.LogHeight, sectorBits), 0
	r.shipTrace(m.Table, to, func(from, to int) { begun += r.beginTransform(v, list, from, to) })
	r.transform(v, list, begun, true, r.x.Base.Generator())
}
