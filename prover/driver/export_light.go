package driver

import (
	"rpp-node/prover/definition"
	"rpp-node/prover/device"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// This file serves the light set-up. A program that uses this prover needs the Merkle commitment to a circuit's
// preprocessed columns, but does not keep their low-degree extensions (LDEs). The prover computes the commitment and
// streams it to that program, the Auditor. The tallest LDEs are not sent in full. The auditor checks them instead with
// a weighted sum of each row and a sample of the rows; it chooses both the weights and the sample.

// ExportCommitment streams the commitment to the auditor, without building a key. It holds only one coset of each LDE
// at a time. It overwrites the system's preprocessed values, which saves an inverse NTT for each coset.
//
// The output consists of numbered byte streams, called parts, in this order:
//
//   - One for each table's LDE, in bit-reversed order. Those of the tallest LDEs have only the sampled rows.
//   - One for each level of the Merkle tree, from the leaves to the root.
//   - One with the weighted sum of each row of the tallest LDEs.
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
	// The exporter writes the shorter LDEs and the tree. After each coset, the audit adds the sums and the sample.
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
