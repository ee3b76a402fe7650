package engine

import (
	"slices"

	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/ntt"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/merkle/tree"
	"rpp-node/prover/system"
)

// CompactKey is a proving key that trades time for memory. An ordinary key stores the whole low-degree extension (LDE)
// of the preprocessed columns, but a proof reads it in full only on the quotient domain. Elsewhere it reads just the few
// rows that the queries open. A compact key therefore stores the rows of the quotient domain, and recomputes any other
// row on demand, with an NTT that is pruned to the wanted outputs.
//
// The Merkle tree saves memory in the same way: its lowest levels are hashed again for each query, from the four
// adjacent leaves (the leaf group) that include the queried leaf. For example, with an LDE of 32 rows in 4 cosets,
// and a single root as the commitment:
//
//	level of         comes from
//	up to 4 nodes    Prep.Tree, the stored top of the tree
//	8 nodes          subtrees, one for each coset; these nodes are the roots of the leaf groups
//	16 or 32 nodes   a small tree that open builds over the leaf group
//
// A query for leaf 13 thus needs rows 12 to 15, which are group 3, in coset 1.
//
// The key serves proofs on one CPU, in normal or frugal mode (see Mode). It is safe for concurrent use.
type CompactKey struct {
	*stark.Key
	tables   []keyTable
	subtrees []*tree.Tree // the Merkle subtree of each coset; Prep.Tree has the levels above them
}

// A leaf group is an aligned run of 2^logLeafGroup leaves. Package tree may omit the levels below the groups' roots.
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

// open implements shard.Preprocessed.Open, which the prover calls to answer the queries. It returns each table's row at
// each of the leaves, and the digests of the nodes that the leaves' Merkle paths need.
func (k *CompactKey) open(dev device.Device, leaves []int, nodes []tree.Node) (map[int][][]field.Elem, []merkle.Digest) {
	logCosets := k.Sys.FRI.LogBlowup
	logLeaves := ntt.Log(k.subtrees[0].Width()) + logCosets // The tallest LDE has one row for each leaf.
	opened, groupRows := k.openRows(dev, leaves, logLeaves)

	// Hash the lowest levels of each leaf group again. The subtree has the group's root, so stop at its two children.
	const rootChildren = 2
	suite, groupTrees := k.Sys.Suite(), map[int]*tree.Tree{}
	for query, leaf := range leaves {
		groupTrees[leaf>>logLeafGroup] = tree.Build(suite, tree.Sequential, nil /* base */, groupRows[query], rootChildren)
	}

	// A node is named by the width of its level and its index there. In the example of CompactKey, the level of 16 has
	// 2 nodes for each group, so its node 7 is node 1 of that level in the tree of group 3.
	logGroups := logLeaves - logLeafGroup
	digests := make([]merkle.Digest, len(nodes))
	for i, n := range nodes {
		nodesPerGroup, nodesPerCoset := n.Width>>logGroups, n.Width>>logCosets
		switch {
		case n.Width <= k.Prep.Tree.Width():
			digests[i] = k.Prep.Tree.At(n.Width, n.Index)
		case nodesPerGroup > 1:
			digests[i] = groupTrees[n.Index/nodesPerGroup].At(nodesPerGroup, n.Index%nodesPerGroup)
		default:
			digests[i] = k.subtrees[n.Index/nodesPerCoset].At(nodesPerCoset, n.Index%nodesPerCoset)
		}
	}
	return opened, digests
}

// openRows returns the rows that the queries need from a tree of 2^logLeaves leaves. opened[leaf] has each table's row
// at that leaf. groupRows[query] has the rows and salts from which the leaf group of leaves[query] is hashed.
//
// All tables share the tree, so a row of a shorter table spans several leaves. For leaf 13 of 32:
//
//	rows in the table's LDE   opened row   rows in groupRows
//	32                        13           12 to 15
//	16                        6            6 and 7
//	8                         3            none, because the stored root of the group covers row 3
func (k *CompactKey) openRows(dev device.Device, leaves []int, logLeaves int) (opened map[int][][]field.Elem, groupRows [][]matrix.Matrix) {
	opened = map[int][][]field.Elem{}
	groupRows = make([][]matrix.Matrix, len(leaves))
	for mat, t := range k.tables {
		logLeavesPerRow := logLeaves - t.logLDE // It is 0 for the tallest table.
		rowsPerGroup := max(1, (1<<logLeafGroup)>>logLeavesPerRow)
		var wanted []int // the numbers of the table's rows in all queried groups
		for _, leaf := range leaves {
			row := leaf >> logLeavesPerRow
			firstRow := row &^ (rowsPerGroup - 1) // Round down to the start of the group.
			for i := range rowsPerGroup {
				wanted = append(wanted, firstRow+i)
			}
		}
		slices.Sort(wanted)
		wanted = slices.Compact(wanted)
		rows := k.rows(dev, mat, wanted)
		for query, leaf := range leaves {
			at, _ := slices.BinarySearch(wanted, leaf>>logLeavesPerRow)
			opened[leaf] = append(opened[leaf], slices.Clone(rows.Row(at)))
			// A table with only one row in a group enters the tree at or above the group's root, which is stored.
			if rowsPerGroup > 1 {
				first := at &^ (rowsPerGroup - 1) // wanted consists of whole groups, so this is the group's start.
				groupRows[query] = t.appendSalted(k.Sys, groupRows[query], rows.Rows(first, first+rowsPerGroup), wanted[first])
			}
		}
	}
	return opened, groupRows
}

// rows returns some rows of the LDE with index mat. The row numbers in wanted must ascend. Stored rows are copied, and
// the others are computed from the first coset.
func (k *CompactKey) rows(dev device.Device, mat int, wanted []int) matrix.Matrix {
	f, t, stored := k.Sys.Ext.Base, k.tables[mat], k.Prep.LDE[mat]
	rows := matrix.New(len(wanted), t.width)
	storedCount, _ := slices.BinarySearch(wanted, stored.Height())
	for i, row := range wanted[:storedCount] {
		copy(rows.Row(i), stored.Row(row))
	}
	// limitedFor is dev.For with at most t.queryWorkers threads.
	limitedFor := func(n int, body func(from, to int)) {
		workers := min(dev.Workers(), t.queryWorkers())
		dev.For(workers, func(from, to int) { body(from*n/workers, to*n/workers) })
	}
	missingValues, missingRows := rows.Values[storedCount*t.width:], wanted[storedCount:]
	firstCoset := stored.Rows(0, 1<<t.logHeight)
	ntt.ExtendRows(f, limitedFor, missingValues, missingRows, firstCoset.Values,
		t.width, t.logHeight, k.Sys.FRI.LogBlowup, ntt.Reversed, f.Generator(), f.Generator())
	return rows
}

// WithValues returns a copy of the key's system that has all its preprocessed values again, including those that
// NewCompactKey removed.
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
