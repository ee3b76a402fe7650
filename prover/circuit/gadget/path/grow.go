package path

import (
	"slices"

	"rpp-node/prover/air"
	"rpp-node/prover/chain/tree"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/field"
	"rpp-node/prover/matrix"
)

// The buses of GrowTable, beside path. A circuit has one of the tables, so update has one
// form in it.
//
//	update  appends, depth, old leaf 8, new leaf 8, old root 8, new root 8
//	empty   level, digest 8
const busEmpty = "empty"

// Columns of GrowTable behind those of UpdateTable. A run that appends a leaf walks down to
// two leaves side by side: the old node's is the last one taken, the new node's the next.
const (
	colGrows      = updateWidth       // the run appends a leaf
	colParted     = colGrows + 1      // the two paths have parted above this row
	colOldBit     = colParted + 1     // of the old node's path
	colOldSibling = colOldBit + 1     // likewise
	growWidth     = colOldSibling + 8 // 57
)

// old is the tree before a change, in GrowTable.
var old = side{colOldNode, colOldRoot, colOldBit, colOldSibling}

// AskChange queries what AskUpdate does where appends is 0. Where it is 1, the trees have
// tree.MaxDepth levels, and the new leaf takes the place behind the last one taken: oldLeaf
// stands there in both trees, everything behind it is empty in the old one, and newLeaf is
// the one leaf by which they differ. oldLeaf must be shown to be a Hash: see the package
// comment.
func AskChange(b *air.Builder, count, appends, depth air.Expr, oldLeaf, newLeaf, oldRoot, newRoot []air.Expr) {
	b.Send(busUpdate, count, 1, gadget.Exprs([]air.Expr{appends, depth}, oldLeaf, newLeaf, oldRoot, newRoot)...)
}

// GrowTable answers Ask and AskChange. Its rows are those of UpdateTable; the runs that
// append a leaf have more to say.
//
// As long as the two paths are one, each row has its node in both trees at the same place.
// They part where the old one turns left and the new one right; the new tree's left child
// there is the old tree's, whole. Below, the old path goes right all the way and the new one
// left: to the last leaf of the one half and the first of the other, which are neighbours.
// Wherever a path has a sibling to its right, that is an empty tree. So nothing is taken
// behind the old leaf, and nothing but the new leaf behind it in the new tree. There is one
// such place in any tree, so the new root follows from the old one and the leaf.
//
// The row of the leaf has no sibling: both its bits are 1, which asks for none.
func GrowTable() air.Table {
	b := air.NewBuilder(gadget.Field, "update", growWidth, 0)
	walk(b, now, old)
	more, bit, oldBit := b.Main(colMore), b.Main(colBit), b.Main(colOldBit)
	grows, parted, part := b.Main(colGrows), b.Main(colParted), b.Next(colParted)
	// §G24
	b.AssertBool(grows)
	b.AssertZero(parted.Mul(grows.Not()))
	b.When(more, func() {
		b.AssertEqual(b.Next(colGrows), grows)
		b.AssertZero(parted.Mul(part.Not()))
	})
	b.When(more.Not(), func() { b.AssertZero(part) })

	sibling, oldSibling := gadget.Columns(b, colSibling, gadget.DigestLen), gadget.Columns(b, colOldSibling, gadget.DigestLen)
	oldChild := gadget.NextColumns(b, colOldNode, gadget.DigestLen)
	b.When(part.Not(), func() { b.AssertEqual(oldBit, bit) }) // §G25
	b.When(part, func() {                                     // §G26
		b.AssertEqual(bit, parted.Not())
		b.AssertEqual(oldBit, parted)
	})
	right := make([]air.Expr, gadget.DigestLen)
	for i := range sibling {
		b.When(part.Not(), func() { b.AssertEqual(oldSibling[i], sibling[i]) })           // §G25
		b.When(part.Mul(parted.Not()), func() { b.AssertEqual(sibling[i], oldChild[i]) }) // §G26
		right[i] = sibling[i].Add(bit.Mul(oldSibling[i].Sub(sibling[i])))
	}
	// §G27
	b.Send(busEmpty, grows.Mul(bit.Mul(oldBit).Not()), 1, gadget.Exprs([]air.Expr{b.Main(colLevel)}, right)...)
	b.Provide(busUpdate, b.Main(colUpdates), // §G28
		gadget.Exprs([]air.Expr{parted, b.Main(colLevel)}, gadget.Columns(b, colOldNode, gadget.DigestLen), gadget.Columns(b, colNode, gadget.DigestLen),
			gadget.Columns(b, colOldRoot, gadget.DigestLen), gadget.Columns(b, colRoot, gadget.DigestLen))...)
	return b.Table()
}

// EmptyLogHeight is the height of EmptyTable: a row for each level of a tree that has a
// level below.
const EmptyLogHeight = 5

// EmptyTable offers, for each level of a tree of tree.MaxDepth, the node over nothing but
// empty leaves that stands one level below. All but the count is preprocessed.
func EmptyTable() air.Table {
	b := air.NewBuilder(gadget.Field, "empty", 1, 0)
	var values []field.Elem
	for level := range 1 << EmptyLogHeight {
		d := tree.EmptyNode(tree.MaxDepth - 1 - level)
		values = append(append(values, gadget.Field.FromUint(uint64(level))), d[:]...)
	}
	const width = 1 + gadget.DigestLen
	b.SetPreprocessed(width, values)
	row := make([]air.Expr, width)
	for i := range row {
		row[i] = b.Prep(i)
	}
	b.Provide(busEmpty, b.Main(0), row...) // §G29
	return b.Table()
}

// GrowRecorder does for GrowTable what UpdateRecorder does for UpdateTable, and makes the
// trace of EmptyTable. The zero value is ready.
type GrowRecorder struct {
	UpdateRecorder
	appended runs
	empties  [1 << EmptyLogHeight]uint64
}

// RecordAppend records a question about a leaf that is set behind the last one taken, whose
// place is one less. Siblings are those of the two places before the change.
func (r *GrowRecorder) RecordAppend(index uint64, last, new gadget.Digest, lastSiblings, siblings []gadget.Digest) {
	r.appended = append(r.appended, &run{index: index, siblings: siblings, leaf: new, old: last, oldSiblings: lastSiblings, answers: colUpdates})
	depth := len(siblings)
	for level := range min(depth, len(r.empties)) {
		if below := depth - level - 1; index>>below&1 == 0 || (index-1)>>below&1 == 0 {
			r.empties[level]++
		}
	}
}

// Append is RecordAppend, and returns the roots before and after.
func (r *GrowRecorder) Append(index uint64, last, new gadget.Digest, lastSiblings, siblings []gadget.Digest) (oldRoot, newRoot gadget.Digest) {
	r.RecordAppend(index, last, new, lastSiblings, siblings)
	return root(index-1, last, lastSiblings), root(index, new, siblings)
}

// Join records the questions of another recorder, including those about paths.
func (r *GrowRecorder) Join(other *GrowRecorder) {
	r.Paths.Join(&other.Paths)
	r.runs, r.appended = append(r.runs, other.runs...), append(r.appended, other.appended...)
	for level, n := range other.empties {
		r.empties[level] += n
	}
}

// writeAppended writes what the row of a level says of a leaf that is appended.
func (r *run) writeAppended(row []field.Elem, level int) {
	depth, one := len(r.siblings), gadget.Field.One()
	row[colGrows] = one
	if (r.index-1)>>(depth-level) != r.index>>(depth-level) {
		row[colParted] = one
	}
	if level == depth {
		row[colBit], row[colOldBit] = one, one
		return
	}
	below := depth - level - 1
	row[colOldBit] = gadget.Field.FromUint((r.index - 1) >> below & 1)
	copy(row[colOldSibling:], r.oldSiblings[below][:])
}

// Rows is the number of rows that the questions take.
func (r *GrowRecorder) Rows() int { return r.UpdateRecorder.Rows() + r.appended.height() }

// Trace is the trace of GrowTable in 2^logHeight rows. It asks p for the nodes, so p's own
// trace comes after it.
func (r *GrowRecorder) Trace(logHeight int, p *gadget.Permutations) (matrix.Matrix, error) {
	return trace("update", logHeight, growWidth, p, slices.Concat(r.UpdateRecorder.runs, r.Paths.runs, r.appended), old, now)
}

// Empties is the trace of EmptyTable.
func (r *GrowRecorder) Empties() matrix.Matrix {
	m := matrix.New(len(r.empties), 1)
	for i, n := range r.empties {
		m.Values[i] = gadget.Field.FromUint(n)
	}
	return m
}
