package driver

import (
	"slices"

	"rpp-node/prover/device"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/shard"
	"rpp-node/prover/stark"
	"rpp-node/prover/system"
)

// This file makes the proving keys that store extended rows of the preprocessed columns. An ordinary key stores the
// whole low-degree extension (LDE), and a compact key stores a part of it (see KeyKind). A KeyPlan says which rows a key
// stores, and its walk extends and hashes the columns, one coset at a time.

// KeyExchange shares the work on an ordinary or compact key with a client that needs the same commitment to the preprocessed
// columns. Write exports the commitment to the client, and Nodes imports hashes from it. At most one field is set.
type KeyExchange struct {
	// Write receives the whole preprocessed commitment, apart from the salts, but including the rows and the levels that
	// the key does not keep.
	//
	// The parts are numbered byte streams: the bit-reversed LDEs in the order of the commitment, and then the levels of
	// the tree from the leaves to the root. Each byte is written once. Calls do not overlap, and must not keep the
	// data.
	Write func(part int, offset int64, data []byte)
	// Nodes is the level of the Merkle tree that has KeyPlan.ImportedNodes nodes. The rows below it are not hashed.
	//
	// The key must still be compared with the system's commitment. That detects wrong nodes. It also detects accidentally
	// changed values, because the first rows of each LDE are hashed, and every value contributes to them.
	Nodes []merkle.Digest
}

// ImportedNodes is the length of KeyExchange.Nodes, or 0 if the key's Merkle tree has no such level. The level is
// logLeafGroup levels above the leaves.
func (p KeyPlan) ImportedNodes() int { return 1 << p.newWalk(0).logLeaves() >> logLeafGroup }

// NewOrdinaryKey is stark.NewKey, but exports or imports the commitment as x specifies.
func NewOrdinaryKey(s *system.System, dev device.Device, x KeyExchange) *stark.Key {
	exchanges := x.Write != nil || x.Nodes != nil
	if !exchanges || !s.HasPreprocessed() {
		return stark.NewKey(s, dev)
	}
	// With a single coset, whole[0] is the whole tree.
	ldes, whole, top := KeyPlan{Sys: s}.commitAndStore(dev, 0, x)
	defer top.Release()
	s.PrepCap = slices.Clone(top.Top())
	return &stark.Key{Sys: s, Programs: shard.NewPrograms(s), Prep: &shard.Preprocessed{LDE: ldes, Tree: whole[0]}}
}

// commitAndStore commits to the values in 2^logCosets cosets. It returns the rows that the plan stores, the subtrees of all cosets,
// and the levels above them.
func (p KeyPlan) commitAndStore(dev device.Device, logCosets int, x KeyExchange) (ldes []matrix.Matrix, subtrees []*tree.Tree, top *tree.Tree) {
	w := p.newWalk(logCosets)
	w.importedNodes = x.Nodes
	for _, t := range w.tables {
		ldes = append(ldes, p.takeValues(t))
	}
	var sink cosetSink
	if x.Write != nil {
		sink = exporter{write: x.Write, tables: len(w.tables)}.sink()
	}
	subtrees = make([]*tree.Tree, 1<<logCosets)
	sink.takeSubtree = func(coset int, t *tree.Tree) { subtrees[coset] = t }
	top, _ = w.run(dev, w.extensionSource(dev, ldes), sink) // The sink cannot fail.
	return ldes, subtrees, top
}

// takeValues returns the matrix for a table's stored rows, with the table's values at its start. For a hiding circuit,
// a zero row follows each row of values. If the plan drops the values, takeValues removes them from the system.
func (p KeyPlan) takeValues(t keyTable) matrix.Matrix {
	table := &p.Sys.Circuit.Tables[t.index]
	values := matrix.Matrix{Width: t.width, Values: table.Prep}
	if t.dropsValues {
		table.Prep = nil
	}
	if p.reusesValues(t) {
		return values
	}
	stored, logMasking := matrix.New(1<<t.logStored, t.width), p.Sys.LogMasking()
	for r := range values.Height() {
		copy(stored.Row(r<<logMasking), values.Row(r))
	}
	return stored
}
