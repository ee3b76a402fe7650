package driver

import (
	"slices"
	"sync"
	"unsafe"

	"rpp-node/prover/device"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/ntt"
)

// turnCells is about the number of cells that all matrices together write in one turn.
const turnCells = 1 << 18

// exporter is the device that Exporting returns.
//
// An ordinary key asks it for one tree over all rows. A compact key asks for one tree for each coset,
// from the last coset to the first, and then for the levels above those trees.
type exporter struct {
	device.Device
	write  func(part int, offset int64, data []byte)
	salted bool            // each matrix is followed by its salts, which are not written
	width  int             // of the widest level of the whole tree
	roots  []merkle.Digest // of the trees over the cosets
	left   int             // the leaves that have not been written, which are the first leaves

	omitsTallest bool // the rows of the tallest LDEs are not written
}

// Exporting returns a device for building one key. The device passes the whole preprocessed commitment to
// write, apart from the salts, but including the rows and the levels that the key does not keep.
//
// The parts are the bit-reversed LDEs in the order of the commitment, and then the levels of the tree from
// the leaves to the root. Each byte is written once. Calls of write do not overlap, and must not keep the data.
func (p KeyPlan) Exporting(dev device.Device, write func(part int, offset int64, data []byte)) device.Device {
	return p.newExporter(dev, write)
}

func (p KeyPlan) newExporter(dev device.Device, write func(part int, offset int64, data []byte)) *exporter {
	return &exporter{Device: dev, write: write, salted: p.Sys.Hiding().Salt > 0, width: p.leaves(), left: p.leaves()}
}

// Tree implements device.Device.
func (e *exporter) Tree(s merkle.Suite, base []merkle.Digest, mats []matrix.Matrix, stop int) *tree.Tree {
	if base != nil {
		return e.Device.Tree(s, base, mats, stop)
	}
	width := tallest(mats)
	e.left -= width
	coset := e.left / width

	ldes := mats
	if e.salted {
		ldes = nil
		for pair := range slices.Chunk(mats, 2) {
			ldes = append(ldes, pair[0])
		}
	}

	// The reader takes the rows while they are hashed.
	var rows sync.WaitGroup
	rows.Go(func() { e.writeRows(ldes, coset) })
	defer rows.Wait()
	t := tree.BuildVisited(s, e.For, mats, stop, func(level []merkle.Digest) {
		rows.Wait()
		e.writeLevel(len(ldes)+ntt.Log(width/len(level)), coset*len(level), level)
		if len(level) == 1 {
			e.roots = append([]merkle.Digest{level[0]}, e.roots...)
		}
	})
	if e.left == 0 {
		// Every matrix has a row in each coset, so the levels above the cosets have no rows.
		for level := e.roots; len(level) > 1; {
			parents := make([]merkle.Digest, len(level)/2)
			s.CompressPairs(parents, level)
			level = parents
			e.writeLevel(len(ldes)+ntt.Log(e.width/len(level)), 0, level)
		}
	}
	return t
}

// writeRows writes one coset of each LDE. The matrices take turns, so that a reader which hashes their rows together
// need not hold a whole coset.
func (e *exporter) writeRows(ldes []matrix.Matrix, coset int) {
	columns := 0
	for _, m := range ldes {
		columns += m.Width
	}
	turn, height := max(1, turnCells/columns), tallest(ldes)
	for from := 0; from < height; from += turn {
		for part, m := range ldes {
			if e.omitsTallest && m.Height() == height {
				continue
			}
			if from < m.Height() {
				offset := field.WordBytes * int64(m.Width) * int64(coset*m.Height()+from)
				e.write(part, offset, field.Bytes(m.Rows(from, min(from+turn, m.Height())).Values))
			}
		}
	}
}

func (e *exporter) writeLevel(part, first int, nodes []merkle.Digest) {
	const digestBytes = int(unsafe.Sizeof(merkle.Digest{}))
	e.write(part, int64(first)*int64(digestBytes), unsafe.Slice((*byte)(unsafe.Pointer(&nodes[0])), len(nodes)*digestBytes))
}

// tallest returns the greatest height of the matrices.
func tallest(mats []matrix.Matrix) (height int) {
	for _, m := range mats {
		height = max(height, m.Height())
	}
	return height
}
