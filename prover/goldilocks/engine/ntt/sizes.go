package ntt

import "rpp-node/prover/goldilocks/field"

const (
	// lane is the most elements that kernels handle at once, and a cache line.
	lane = 8
	// tileElems is the size of a tile, unless that would make it narrower than lane or wider than maxColumns.
	tileElems  = 8 << 10
	maxColumns = 256
	// A matrix of up to 2^maxWholeLog rows is not divided into blocks.
	maxWholeLog = 10
	// A block has 2^logBlockRows rows, unless that gives fewer than 2^minVectorLog or more than 2^maxTopLog blocks.
	logBlockRows, maxTopLog = 10, 8
	// maxLayers is the log of the most rows of a tile. The generator proves the bounds of the limbs for so many layers.
	maxLayers = 16
	// minVectorLog is the log of the fewest rows for the vector kernels, whose first and last pass have two layers each.
	minVectorLog = 4
)

// topLog is the log of the number of blocks of a matrix with 2^log rows. Very tall matrices have more than
// 2^maxTopLog blocks, so that the tiles of their blocks stay small.
func topLog(log int) int {
	if log <= maxWholeLog {
		return log
	}
	return max(min(max(log-logBlockRows, minVectorLog), maxTopLog), log/2-2, log-maxLayers)
}

// tileColumns is the width of a full tile with 2^log rows.
func tileColumns(log int) int { return min(max(tileElems>>log, lane), maxColumns) }

// A cut divides columns into tiles. The columns that do not fill a vector form the last tile.
type cut struct {
	width   int
	whole   int // columns in whole vectors
	columns int // of a full tile
	count   int // of the tiles
}

func newCut(log, width int) cut {
	c := cut{width: width, whole: width - width%kernelsFor(log).lanes, columns: tileColumns(log)}
	c.count = (c.whole+c.columns-1)/c.columns + min(width-c.whole, 1)
	return c
}

// tile returns the first column and the width of tile i.
func (c cut) tile(i int) (at, columns int) {
	if at = i * c.columns; at < c.whole {
		return at, min(c.columns, c.whole-at)
	}
	return c.whole, c.width - c.whole
}

// Panels is into how many parts ExtendRows cuts a matrix of that many columns for workers.
func Panels(width int) int { return (width + lane - 1) / lane }

// InBlocks reports whether a matrix of 2^log rows is transformed in blocks, which keep any number of workers
// busy. The transform then takes BlockBytes for each worker, and no other memory.
func InBlocks(width, log, _ int) bool { return width > 0 && log > maxWholeLog }

// Occupies reports whether Evaluate keeps so many workers busy with a matrix. It divides a tall matrix into blocks, so it does.
func Occupies(_, _, _ int) bool { return true }

// BlockBytes is the memory that each worker of a transform of 2^log rows takes from the Go heap.
func BlockBytes(log int) int {
	top := topLog(log)
	return field.WordBytes * max(workerElems(top, 2), workerElems(log-top, 1))
}

// ScratchBytes bounds the memory for buffers while a matrix of that many columns, with 2^log coefficients each, is transformed.
func ScratchBytes(width, log, _, workers int) int {
	if !InBlocks(width, log, workers) {
		workers = min(workers, newCut(log, width).count)
	}
	return workers * BlockBytes(log)
}

// RowsScratchBytes is ScratchBytes for ExtendRows, whose workers each hold two copies of a panel.
func RowsScratchBytes(width, log, workers int) int {
	return min(workers, Panels(width)) * (2*min(width, lane)*field.WordBytes<<log + BlockBytes(log))
}

// ConstantBytes is the memory that the Go heap keeps after transforms of 2^log points on one coset. It is zero,
// because each worker computes the twiddle factors of its tile.
func ConstantBytes(int) int64 { return 0 }

// MaxConstantBytes is the most that is kept after any number of transforms.
const MaxConstantBytes = 0
