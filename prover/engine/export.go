package engine

import (
	"unsafe"

	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
)

// batchCells is the approximate number of field elements, of all matrices together, that are written in one batch.
const batchCells = 1 << 18

// exporter streams the commitment to a circuit's preprocessed columns to a client, so that the client need not compute
// it too. The commitment consists of each table's low-degree extension (LDE) and the Merkle tree over their rows.
//
// The rows are in bit-reversed order, so each coset is an equal, contiguous range of the rows of every LDE. A cosetWalk
// passes the cosets to the exporter from the last to the first, so the exporter writes at offsets, as if to files.
// These files are called parts (see KeyExchange.Write). With two LDEs of 32 and 16 rows, in four cosets, they are:
//
//	part    contents                          coset 3 supplies
//	0       the first LDE                     rows 24 to 31
//	1       the second LDE                    rows 12 to 15
//	2       the tree's 32 leaves              leaves 24 to 31
//	3 to 7  the higher levels, to the root
type exporter struct {
	write        func(part int, offset int64, data []byte)
	tables       int  // the number of LDEs, and thus the part that has the leaves
	omitsTallest bool // skip the LDEs with the most rows; an Auditor gets only weighted row sums and sampled rows
}

func (e exporter) sink() cosetSink { return cosetSink{onRows: e.writeRows, onLevel: e.writeLevel} }

// writeRows writes one coset of each LDE; ldes has only the rows of that coset. The matrices take turns, one batch of
// rows each, so that a client that hashes their rows together need not hold a whole coset.
func (e exporter) writeRows(coset int, ldes []matrix.Matrix) {
	columns := 0
	for _, m := range ldes {
		columns += m.Width
	}
	batchRows, height := max(1, batchCells/columns), maxHeight(ldes)
	for from := 0; from < height; from += batchRows {
		for part, m := range ldes {
			if e.omitsTallest && m.Height() == height {
				continue
			}
			if from < m.Height() {
				offset := field.WordBytes * int64(m.Width) * int64(coset*m.Height()+from)
				e.write(part, offset, field.Bytes(m.Rows(from, min(from+batchRows, m.Height())).Values))
			}
		}
	}
}

// writeLevel writes consecutive nodes of one level of the tree. depth is 0 for the leaves, and first is the index of
// nodes[0] in its level.
func (e exporter) writeLevel(depth, first int, nodes []merkle.Digest) {
	const digestBytes = int(unsafe.Sizeof(merkle.Digest{}))
	e.write(e.tables+depth, int64(first)*int64(digestBytes), unsafe.Slice((*byte)(unsafe.Pointer(&nodes[0])), len(nodes)*digestBytes))
}

// maxHeight returns the greatest height of the matrices.
func maxHeight(mats []matrix.Matrix) (height int) {
	for _, m := range mats {
		height = max(height, m.Height())
	}
	return height
}
