package driver

import (
	"rpp-node/prover/definition"
	"rpp-node/prover/device"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// ExportCommitment streams the commitment to the preprocessed columns to an auditor, without building a key. It serves
// the light set-up, in which the engine's client keeps the commitment but not the low-degree extensions (LDEs). It holds
// only one coset of each LDE at a time, and overwrites the system's preprocessed values.
//
// The output streams (parts) are those of KeyExchange.Write: the LDEs, and then the levels of the Merkle tree. However,
// the part of each of the tallest LDEs has only the rows that the auditor samples. A further, last part has the
// weighted sum of each row of those LDEs.
func (p KeyPlan) ExportCommitment(dev device.Device, auditor Auditor) error {
	w := p.newWalk(p.Sys.LogCosets())
	var buffers []matrix.Matrix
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
	const levelsBytes = 64 // for each leaf: a tree has two 32-byte digests per leaf, over all its levels
	w := p.newWalk(p.Sys.LogCosets())
	if len(w.tables) == 0 { // The circuit has no preprocessed columns.
		return KeyMemory{}
	}
	leaves := int64(1) << (w.logLeaves() - w.logCosets) // in the subtree of one coset
	levels := levelsBytes * leaves                      // The subtree is built whole, and then copied.
	audit := field.WordBytes * (leaves + batchCells)    // The audit has sums and sampled rows.
	return KeyMemory{Heap: definition.ValuesBytes(p.Sys), Building: w.memory(workers).total() + levels + audit}
}
