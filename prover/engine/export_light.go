package engine

import (
	"rpp-node/prover/definition"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// A program that uses this prover, such as the Rust crate, needs the Merkle commitment to a circuit's preprocessed
// columns. Computing it takes the columns' low-degree extensions (LDEs), which are large and which that program does not
// otherwise need. In the light set-up, this prover therefore computes the commitment and streams it to the program.
//
// The program checks what it receives, and so is called the Auditor. To keep the stream small, it does not get the
// tallest LDEs in full. It chooses a weight for each of their columns and a sample of their rows, and gets only the
// weighted sum of every row, and the sampled rows.

// ExportCommitment streams the commitment to the auditor, without building a key. It holds only one coset of each LDE
// at a time. It overwrites the system's preprocessed values, which saves an inverse NTT for each coset.
//
// The output consists of numbered byte streams, called parts. For two tables and a tree with 8 leaves, they are:
//
//	0, 1     each table's LDE in bit-reversed order, or only its sampled rows if it is among the tallest
//	2 to 5   each level of the Merkle tree, from the leaves to the root
//	6        the weighted sum of each row of the tallest LDEs
func (p KeyPlan) ExportCommitment(dev device.Device, auditor Auditor) error {
	w := p.newWalk(p.Sys.LogCosets()) // The walk extends and hashes the columns, one coset after another.
	var buffers []matrix.Matrix       // the current coset of each LDE
	for _, t := range w.tables {
		rows := matrix.Get(1<<w.logRows(t), t.width)
		defer rows.Put()
		buffers = append(buffers, rows)
	}
	source := w.evaluationSource(dev, buffers)
	audit, err := newAuditWriter(auditor, p.Sys.Ext.Base, buffers, w.logLeaves())
	if err != nil {
		return err
	}
	// For each coset, the walk has source fill the buffers, hashes them, and passes the results to sink. The sink writes
	// the shorter LDEs and the tree. Before the buffers are reused, audit writes the sums and the sampled rows.
	sink := exporter{write: auditor.Write, tables: len(w.tables), omitsTallest: true}.sink()
	sink.beforeCoset = auditor.Begin
	sink.afterCoset = func(coset int) error {
		if err := audit.writeSums(dev, coset); err != nil {
			return err
		}
		return audit.writeSample(coset)
	}
	top, err := w.run(dev, source, sink)
	if err == nil {
		top.Release()
	}
	return err
}

// ExportMemory predicts the memory of ExportCommitment, for a device with that many threads.
func (p KeyPlan) ExportMemory(workers int) KeyMemory {
	const treeBytesPerLeaf = 64 // A tree has two 32-byte digests per leaf, over all its levels.
	w := p.newWalk(p.Sys.LogCosets())
	if len(w.tables) == 0 { // The circuit has no preprocessed columns.
		return KeyMemory{}
	}
	cosetLeaves := int64(1) << (w.logLeaves() - w.logCosets)
	// The subtree of a coset is built whole, and then copied.
	subtreeBytes := treeBytesPerLeaf * cosetLeaves
	// The audit holds one sum for each leaf, and one batch of sampled rows.
	auditBytes := field.WordBytes * (cosetLeaves + batchCells)
	return KeyMemory{Heap: definition.ValuesBytes(p.Sys), Building: w.memory(workers).total() + subtreeBytes + auditBytes}
}
