package poseidon2

import (
	"unsafe"

	"rpp-node/prover/goldilocks/field"
	"rpp-node/prover/goldilocks/poseidon2/internal/plan"
	"rpp-node/prover/platform/kernels"
	"rpp-node/prover/platform/scratch"
)

//go:generate go run ./internal/gen

// A batch holds the states that the vector kernels permute together. Package plan describes it.
type batch struct {
	rows    [MaxWidth]plan.Row
	scratch plan.Scratch
	words   [plan.Lanes]field.Elem // one element of each state, for Search
}

// A kernel runs a step on the first size bytes of each limb.
type kernel func(row *plan.Row, scratch *plan.Scratch, c *limbs, size int)

// A kernelSet holds the vector kernels of one instruction set and width.
type kernelSet struct {
	// load and store convert between a row and a column of elements that are stride bytes apart.
	// store needs limbs that have been carried.
	load, store func(row *plan.Row, column *field.Elem, stride, size int)
	steps       [plan.Kernels]kernel
}

var batches scratch.Pool

const (
	// granule is the number of elements that load and store convert at a time.
	granule = 4
	// minBatch is the number of states from which the vector kernels are faster than the scalar code.
	minBatch = 8
)

// lanes permutes count states at a time. The count is a positive multiple of granule, up to plan.Lanes.
type lanes struct {
	*batch
	perm    *Perm
	kernels *kernelSet
	count   int
}

// inBatches calls do for consecutive batches of n states, until do returns false. It returns the number
// of states before the few that are left for the scalar code, which are all of them without vector kernels.
func (p *Perm) inBatches(n uint64, do func(l lanes, first uint64) bool) uint64 {
	n -= n % granule
	k := kernelSets[kernels.Active()][p.width]
	if k == nil || n < minBatch {
		return 0
	}
	buffer := batches.Get(int(unsafe.Sizeof(batch{})))
	defer buffer.Put()
	l := lanes{batch: &scratch.Slice[batch](buffer)[0], perm: p, kernels: k}
	for first := uint64(0); first < n; first += uint64(l.count) {
		if l.count = int(min(plan.Lanes, n-first)); !do(l, first) {
			break
		}
	}
	return n
}

// load sets element i of state j to column[j·stride].
func (l lanes) load(i int, column []field.Elem, stride int) {
	_ = column[(l.count-1)*stride]
	l.kernels.load(&l.rows[i], &column[0], 8*stride, 8*l.count)
}

// store sets column[j·stride] to element i of state j.
func (l lanes) store(i int, column []field.Elem, stride int) {
	_ = column[(l.count-1)*stride]
	l.kernels.steps[plan.Carry](&l.rows[i], &l.scratch, nil, l.size())
	l.kernels.store(&l.rows[i], &column[0], 8*stride, 8*l.count)
}

// size is the number of bytes of each limb that the steps work on. Any states after count are left over
// from earlier permutations.
func (l lanes) size() int { return 8 * ((l.count + plan.Granule - 1) / plan.Granule * plan.Granule) }

func (l lanes) permute() {
	size := l.size()
	for i := range l.perm.steps {
		s := &l.perm.steps[i]
		l.kernels.steps[s.kernel](&l.rows[s.row], &l.scratch, &s.constant, size)
	}
}
