package driver

import (
	"sync"
	"unsafe"

	"rpp-node/prover/device"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/ntt"
)

// exporter is the device that Exporting returns.
//
// An ordinary key asks it for one tree over all rows. A compact key asks for one tree for each coset,
// from the last coset to the first, and then for the levels above those trees.
type exporter struct {
	device.Device
	write func(part int, offset int64, data []byte)
	width int             // of the widest level of the whole tree
	roots []merkle.Digest // of the trees over the cosets
	left  int             // the leaves that have not been written, which are the first leaves
}

// Exporting returns a device for building one key of a circuit that does not hide. The device passes the whole
// preprocessed commitment to write, including the rows and the levels that the key does not keep.
//
// The parts are the bit-reversed LDEs in the order of the commitment, and then the levels of the tree from
// the leaves to the root. Each byte is written once. Calls of write do not overlap, and must not keep the data.
func (p KeyPlan) Exporting(dev device.Device, write func(part int, offset int64, data []byte)) device.Device {
	return &exporter{Device: dev, write: write, width: p.leaves(), left: p.leaves()}
}

// Tree implements device.Device.
func (e *exporter) Tree(s merkle.Suite, base []merkle.Digest, mats []matrix.Matrix, stop int) *tree.Tree {
	if base != nil {
		return e.Device.Tree(s, base, mats, stop)
	}
	width := tallest(mats)
	e.left -= width
	coset := e.left / width

	// The reader takes the rows while they are hashed.
	var rows sync.WaitGroup
	rows.Go(func() {
		for part, m := range mats {
			data := field.Bytes(m.Values)
			e.write(part, int64(coset)*int64(len(data)), data)
		}
	})
	defer rows.Wait()
	t := tree.BuildVisited(s, e.For, mats, stop, func(level []merkle.Digest) {
		rows.Wait()
		e.writeLevel(len(mats)+ntt.Log(width/len(level)), coset*len(level), level)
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
			e.writeLevel(len(mats)+ntt.Log(e.width/len(level)), 0, level)
		}
	}
	return t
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
