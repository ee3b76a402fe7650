package gpusize

import (
	"math/bits"

	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/flat"
	"rpp-node/prover/system"
)

// Sizes that the kernels are compiled for.
const (
	Group = flat.Group
	Strip = 32 / field.ElemWords // columns that a group of arrange copies
	Rows  = 4                    // rows that a work item of the interpreter evaluates
)

const (
	// FillThreads keep a large GPU busy. That is about 500 for each multiprocessor.
	FillThreads = 1 << 16
	// StripCells bounds the strips of rows in which a matrix is uploaded.
	StripCells = 2 << 20 / field.ElemWords
	// StripBuffers alternate while a matrix is uploaded.
	StripBuffers = 2
	// AuditPaths is how many leaves of a subtree the CPU hashes again, with all nodes and rows above them.
	AuditPaths = 32
)

// StripRows returns the height of a matrix's strips, for strips of at most so many cells. A narrow matrix in natural order
// is one strip, because its rows are too short to be gathered, and it is no larger than its Merkle tree.
func StripRows(height, width int, in ntt.Order, cells int) int {
	if in == ntt.Natural && width <= Strip {
		return height
	}
	return min(height, 1<<bits.Len(uint(cells/width/2)))
}

// stripSize bounds the cells in the buffers for the strips of a matrix with 2^log rows.
func stripSize(log, width int, in ntt.Order) int {
	return min(1<<log, StripBuffers*StripRows(1<<log, width, in, StripCells)) * width
}

// CoveredColumns returns how many columns of a matrix of that height and width are covered by so many uploaded masks or salts.
// Their first rows are copied while these cells are transposed. If spare is set, the copy fits unused rows of the other
// columns, because masks take at most half of an extension's rows.
func CoveredColumns(cells, height, width int) (covered int, spare bool) {
	covered = (cells + height - 1) / height
	return covered, 2*covered <= width
}

// BandColumns returns the width of the bands of a matrix with 2^log rows. They have about so many cells, unless the
// matrix is tall.
func BandColumns(log, width, cells int) int { return min(width, max(Strip, cells>>log)) }

// SaltOf is the number of columns that follow each matrix of a commitment on the GPU. The tree of the
// preprocessed columns stays on the host, and so do its salts.
func SaltOf(j *shard.Job, k system.RoundKind) int {
	if k == system.Preprocessed {
		return 0
	}
	return j.Sys.Hiding().Salt
}
