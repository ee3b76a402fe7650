package driver

import (
	"unsafe"

	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
)

// batchCells is the approximate number of field elements, of all matrices together, that are written in one batch.
const batchCells = 1 << 18

// exporter streams the commitment to the preprocessed columns to a client that needs the same commitment, while a
// cosetWalk computes it one coset at a time. The output consists of numbered byte streams, called parts: one for each
// table's low-degree extension (LDE), and then one for each level of the Merkle tree, from the leaves to the root (see
// KeyExchange.Write).
type exporter struct {
	write        func(part int, offset int64, data []byte)
	tables       int  // the number of LDEs
	omitsTallest bool // skip the rows of the tallest LDEs; ExportCommitment writes a sample of them instead
}

func (e exporter) sink() cosetSink { return cosetSink{onRows: e.writeRows, onLevel: e.writeLevel} }

// writeRows writes one coset of each LDE. It interleaves the matrices in batches of rows, so that a reader that hashes
// their rows together need not hold a whole coset.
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

// writeLevel writes the nodes, from index first on, of the level that lies depth levels above the leaves.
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
