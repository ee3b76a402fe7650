package ntt

import "rpp-node/prover/goldilocks/field"

// factorElems is the size of a twiddle factor in the format of the vector kernels.
const factorElems = 3

// A pass is one sweep of butterflies over blocks of rows. Element e of a block's run meets those at e + gap,
// e + 2·gap and so on. Gaps, steps and runs are in elements, and a run is a multiple of the set's lanes.
type pass struct {
	src, dst         []field.Elem
	srcGap, dstGap   int
	srcStep, dstStep int // from a block to the next
	run, blocks      int
	plane            int          // from the low limb of an element in a buffer to its high limb
	layers           int          // the vector kernels know theirs
	nodes            []field.Elem // the factor tree: see treeKey
	factors          []field.Elem // the same for the vector kernels
	node             int          // of the first block
	nodeStep         int          // from a block to the next: 1, or 0 if all are rows of one block
	scaleLog         int

	// The vector kernels prefetch rows while they compute, and move these fields on. Sizes are in bytes.
	later, laterEnd       uintptr // the next line and the end of its row
	laterRow, laterStride int
	laterRows             int // that are left, including the current one
	laterStep             int // a line, or 0 after the last row
}

// prefetch has the next kernels prefetch some columns of some rows.
func (p *pass) prefetch(v view, columns, rows int) {
	if v.stride == columns {
		columns, rows = columns*rows, 1
	}
	p.later, p.laterRow, p.laterStride = v.address(0), columns*field.WordBytes, v.stride*field.WordBytes
	if !v.aligned() {
		p.laterRow += lineBytes - field.WordBytes
	}
	p.laterEnd, p.laterRows, p.laterStep = p.later+uintptr(p.laterRow), rows, lineBytes
}

// A kind of pass says what it computes, and whether it reads and writes a matrix or a buffer.
type kind int

const (
	load         kind = iota // no layers, from a matrix to a buffer
	store                    // no layers, from a buffer to a matrix
	scale                    // no layers; divides by 2^scaleLog
	forward2                 // x and y become x + w·y and x - w·y
	forward4                 // two such layers
	forwardFirst             // forward4 from a matrix
	forwardLast              // forward4 to a matrix
	forwardPairs             // forwardLast for contiguous rows of two columns, with two blocks in a vector
	inverse2                 // x and y become x + y and w·(x - y)
	inverse4                 // two such layers
	inverseFirst             // inverse4 from a matrix
	inversePairs             // inverseFirst, as forwardPairs
	inverseLast              // inverse4 to a matrix
	kinds
)

// A kernelSet has a kernel for each kind of pass. Only a set of four lanes has those for pairs.
type kernelSet struct {
	lanes   int
	kernels [kinds]func(*pass)
	expand  func(*pass) // nil, or sets so many factors as the run says from the nodes
	narrow  *kernelSet  // nil, or a set with fewer lanes and the same format, for the runs that this set cannot fill
}

func (s *kernelSet) narrowest() *kernelSet {
	if s.narrow != nil {
		return s.narrow
	}
	return s
}

// kernelsFor is the kernel set for tiles of 2^log rows.
func kernelsFor(log int) *kernelSet {
	if log < minVectorLog {
		return portable
	}
	return active()
}
