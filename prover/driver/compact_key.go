package driver

import (
	"slices"

	"rpp-node/prover/device"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/ntt"
	"rpp-node/prover/shard"
	"rpp-node/prover/stark"
	"rpp-node/prover/system"
)

// CompactKey is a proving key that stores the preprocessed LDE only on the quotient domain. Of the other
// rows, a proof needs only those that its queries open, and recomputes them with a pruned NTT. The key serves
// proofs on one CPU, in normal or frugal mode (which recomputes rows to save memory), and is safe for concurrent use.
type CompactKey struct {
	*stark.Key
	tables   []keyTable
	subtrees []*tree.Tree // the Merkle subtree of each coset; Prep.Tree has the levels above them
}

// logLeafGroup is the number of levels at the bottom of a subtree that package tree may omit. They are hashed
// again from the group of 2^logLeafGroup leaves around each query.
const logLeafGroup = 2

// NewCompactKey commits to the preprocessed values of a system that package definition has read, one coset at
// a time. It removes the values that no proof needs from the system. The caller compares Prep.Tree.Top
// with the system's commitment, and calls Release after the last proof.
func NewCompactKey(p KeyPlan, dev device.Device, x KeyExchange) *CompactKey {
	k := &CompactKey{tables: p.tables()}
	prep := &shard.Preprocessed{Open: k.open}
	prep.LDE, k.subtrees, prep.Tree = p.commitAndStore(dev, p.Sys.FRI.LogBlowup, x)
	k.Key = &stark.Key{Sys: p.Sys, Programs: shard.NewPrograms(p.Sys), Prep: prep}
	return k
}

// open implements shard.Preprocessed.Open. It returns each table's row at each of the leaves, and the digests of the
// nodes. The subtrees may omit their lowest levels, so open also computes the other rows of each leaf's group of
// 2^logLeafGroup leaves, and hashes the group again.
func (k *CompactKey) open(dev device.Device, leaves []int, nodes []tree.Node) (map[int][][]field.Elem, []merkle.Digest) {
	b := k.Sys.FRI.LogBlowup
	logMax := ntt.Log(k.subtrees[0].Width()) + b // log of the number of leaves, which is the height of the tallest LDE
	opened := map[int][][]field.Elem{}
	groups := make([][]matrix.Matrix, len(leaves)) // by query, the tables' rows and salts in its group
	for m, t := range k.tables {
		// A shorter table has one row for every 2^logHeightGap leaves.
		logHeightGap := logMax - t.logLDE
		n := max(1, 1<<logLeafGroup>>logHeightGap) // the table's rows in a group
		var wanted []int
		for _, leaf := range leaves {
			for i := range n {
				wanted = append(wanted, (leaf>>logHeightGap)&^(n-1)+i) // row i of the leaf's group
			}
		}
		slices.Sort(wanted)
		wanted = slices.Compact(wanted)
		rows := k.rows(dev, m, wanted)
		for q, leaf := range leaves {
			at, _ := slices.BinarySearch(wanted, leaf>>logHeightGap)
			opened[leaf] = append(opened[leaf], slices.Clone(rows.Row(at)))
			// wanted consists of whole groups, so rounding down gives the group's first row. A table with one row in a
			// group enters the tree at or above the group's root, so the rebuilt levels do not need it.
			if first := at &^ (n - 1); n > 1 {
				groups[q] = t.appendSalted(k.Sys, groups[q], rows.Rows(first, first+n), wanted[first])
			}
		}
	}
	// Rebuild the lowest levels of each group, up to the 2 nodes below its root. The subtree has the root.
	suite, bottoms := k.Sys.Suite(), map[int]*tree.Tree{}
	for q, leaf := range leaves {
		bottoms[leaf>>logLeafGroup] = tree.Build(suite, tree.Sequential, nil, groups[q], 2)
	}
	digests := make([]merkle.Digest, len(nodes))
	for i, n := range nodes {
		// A node is named by its level's width and its index. It lies in the levels above the subtrees, in the rebuilt
		// levels of a group, or in the subtree of a coset. inGroup and inCoset count the level's nodes in one group and
		// one coset.
		switch inGroup, inCoset := n.Width>>(logMax-logLeafGroup), n.Width>>b; {
		case n.Width <= k.Prep.Tree.Width():
			digests[i] = k.Prep.Tree.At(n.Width, n.Index)
		case inGroup > 1:
			digests[i] = bottoms[n.Index/inGroup].At(inGroup, n.Index%inGroup)
		default:
			digests[i] = k.subtrees[n.Index/inCoset].At(inCoset, n.Index%inCoset)
		}
	}
	return opened, digests
}

// rows returns some rows of the LDE with index mat. The row numbers in wanted must ascend. Stored rows are copied, and
// the others are computed from the first coset.
func (k *CompactKey) rows(dev device.Device, mat int, wanted []int) matrix.Matrix {
	f, t, stored := k.Sys.Ext.Base, k.tables[mat], k.Prep.LDE[mat]
	rows := matrix.New(len(wanted), t.width)
	known, _ := slices.BinarySearch(wanted, stored.Height())
	for i, row := range wanted[:known] {
		copy(rows.Row(i), stored.Row(row))
	}
	// each is dev.For with at most t.queryWorkers threads.
	each := func(n int, body func(from, to int)) {
		workers := min(dev.Workers(), t.queryWorkers())
		dev.For(workers, func(from, to int) { body(from*n/workers, to*n/workers) })
	}
	ntt.ExtendRows(f, each, rows.Values[known*t.width:], wanted[known:], stored.Rows(0, 1<<t.logHeight).Values,
		t.width, t.logHeight, k.Sys.FRI.LogBlowup, ntt.Reversed, f.Generator(), f.Generator())
	return rows
}

// WithValues returns a copy of the key's system that has all its preprocessed values again.
func (k *CompactKey) WithValues(dev device.Device) *system.System {
	s, circuit, f := *k.Sys, *k.Sys.Circuit, k.Sys.Ext.Base
	s.Circuit, circuit.Tables = &circuit, slices.Clone(circuit.Tables)
	for m, t := range k.tables {
		if !t.dropsValues {
			continue
		}
		// Recover the values from the first coset of the LDE.
		values := matrix.New(1<<t.logHeight, t.width)
		dev.Extend(f, []device.Extension{{
			Rows: values, Values: k.Prep.LDE[m].Rows(0, values.Height()), Order: ntt.Reversed, From: f.Generator(), Shift: f.One(),
		}})
		// In bit-reversed order, the zero rows of a hiding circuit are the second half. Put the other rows into natural order.
		log, swapRow := t.logHeight-s.LogMasking(), make([]field.Elem, t.width)
		for r := range 1 << log {
			if other := field.ReverseBits(r, log); r < other {
				copy(swapRow, values.Row(r))
				copy(values.Row(r), values.Row(other))
				copy(values.Row(other), swapRow)
			}
		}
		circuit.Tables[t.index].Prep = values.Rows(0, 1<<log).Values
	}
	return &s
}

// Release frees the memory that the key holds outside the Go heap. The key must not be used again.
func (k *CompactKey) Release() {
	k.Key.Release()
	for _, t := range k.subtrees {
		t.Release()
	}
}
