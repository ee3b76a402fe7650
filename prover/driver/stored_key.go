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

// A proving key commits to a circuit's preprocessed columns: it extends their values to a low-degree extension (LDE),
// and hashes its rows into a Merkle tree. This file does that for the keys that store extended rows. An ordinary key
// stores the whole LDE, and a compact key stores a part of it (see KeyKind). A KeyPlan says which rows are stored, and
// a cosetWalk does the work, one coset at a time.

// KeyExchange avoids doing that work twice when a client needs the same commitment. Either the key exports its
// commitment through Write, or it imports the client's hashes from Nodes. At most one field is set.
type KeyExchange struct {
	// Write receives the whole preprocessed commitment, apart from the salts, but including the rows and the levels that
	// the key does not keep.
	//
	// The parts are numbered byte streams: the bit-reversed LDEs in the order of the commitment, and then the levels of
	// the tree from the leaves to the root. Each byte is written once. Calls do not overlap, and must not keep the
	// data.
	Write func(part int, offset int64, data []byte)
	// Nodes is one level of the Merkle tree, of length KeyPlan.ImportedNodes. The key uses it instead of hashing most rows.
	//
	// The caller must still compare the key with the system's commitment, which detects wrong nodes. It also detects
	// accidentally changed values: the first rows of each LDE are still hashed, and they depend on every value.
	Nodes []merkle.Digest
}

// logSingleCoset is the logCosets of a walk that treats the whole LDE as one coset.
const logSingleCoset = 0

// ImportedNodes is the length of KeyExchange.Nodes, or 0 if the key's Merkle tree has no such level. The level is
// logLeafGroup levels above the leaves.
func (p KeyPlan) ImportedNodes() int {
	leaves := 1 << p.newWalk(logSingleCoset).logLeaves()
	return leaves >> logLeafGroup
}

// NewOrdinaryKey makes a key that stores the whole LDE, and exports or imports its commitment as x specifies. Like
// stark.NewKey, it records the commitment in s.PrepCap.
func NewOrdinaryKey(s *system.System, dev device.Device, x KeyExchange) *stark.Key {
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
// It may remove the values from p.Sys (see takeValues).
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
	// In a hiding (zero-knowledge) circuit, a zero row follows each row of values. Otherwise logMasking is 0.
	for r := range values.Height() {
		copy(stored.Row(r<<logMasking), values.Row(r))
	}
	return stored
}
