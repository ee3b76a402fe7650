package engine

import (
	"slices"

	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/system"
)

// A circuit's preprocessed columns are the same in every proof, so they are committed once, in its proving key. Their
// values are extended to a low-degree extension (LDE), whose rows are hashed into a Merkle tree. This file builds the
// two kinds of key that then keep extended rows. An ordinary key keeps the whole LDE. A compact key saves memory by
// keeping large tables only on the quotient domain; a proof recomputes the other rows that FRI queries (keyplan.go).
//
// An ordinary key is extended in one piece. A compact key is extended and hashed one coset at a time, for example in
// eight pieces at a blowup of 8, so that it need not hold the whole LDE at once.

// KeyExchange lets a key share that work with a client program, whose own set-up needs the same commitment. If the key
// is built first, it exports the commitment through Write. If the client has committed first, the key imports the
// client's hashes from Nodes. At most one field is set, and the zero value exchanges nothing.
type KeyExchange struct {
	// Write receives the LDEs and the whole Merkle tree, including what the key does not keep, but no salts.
	//
	// Each call writes at an offset of a numbered part, as if to a file. With two tables, parts 0 and 1 are their
	// bit-reversed LDEs in the order of the commitment, part 2 has the leaves, and each further part is the next level
	// towards the root. Each byte is written once. Calls do not overlap, and must not keep the data.
	Write func(part int, offset int64, data []byte)
	// Nodes is one level of the Merkle tree, of length KeyPlan.ImportedNodes. The key uses it instead of hashing most rows.
	//
	// The caller must still compare the key with the system's commitment, which detects wrong nodes. It also detects
	// accidentally changed values: the first rows of each LDE are still hashed, and they depend on every value.
	Nodes []merkle.Digest
}

// logSingleCoset is the logCosets of a walk that treats the whole LDE as one coset.
const logSingleCoset = 0

// ImportedNodes returns the length of KeyExchange.Nodes. That level is logLeafGroup levels above the leaves, so a tree
// with 1024 leaves imports 256 nodes. The result is 0 if the tree is too small to have the level.
func (p KeyPlan) ImportedNodes() int {
	leaves := 1 << p.newWalk(logSingleCoset).logLeaves()
	return leaves >> logLeafGroup
}

// storeWholeKey makes a key that stores the whole LDE, and exports or imports its commitment as x specifies. Like
// stark.NewKey, it records the commitment in s.PrepCap.
func storeWholeKey(s *system.System, dev device.Device, x KeyExchange) *stark.Key {
	exchanges := x.Write != nil || x.Nodes != nil
	if !exchanges || !s.HasPreprocessed() {
		return stark.NewKey(s, dev)
	}
	ldes, subtrees, top := KeyPlan{Sys: s}.commitAndStore(dev, logSingleCoset, x)
	defer top.Release()
	s.PrepCap = slices.Clone(top.Top())
	wholeTree := subtrees[0] // There is only one coset.
	return &stark.Key{Sys: s, Programs: shard.NewPrograms(s), Prep: &shard.Preprocessed{LDE: ldes, Tree: wholeTree}}
}

// commitAndStore extends and hashes the preprocessed values in 2^logCosets cosets. It returns the stored rows of each
// table, the Merkle subtree of each coset, and the top of the tree above those subtrees, which the caller must release.
// It may remove the values from p.Sys (see takeValues). A cosetWalk does the work, and passes its results to a sink.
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

// takeValues returns the buffer in which a table's rows will be extended and stored, with the table's values at its
// start. If the plan drops the values, takeValues also removes them from p.Sys.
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
	// A hiding (zero-knowledge) circuit has a logMasking of 1, so the rows a, b become a, 0, b, 0. Otherwise logMasking
	// is 0, and the rows stay adjacent.
	for r := range values.Height() {
		copy(stored.Row(r<<logMasking), values.Row(r))
	}
	return stored
}
