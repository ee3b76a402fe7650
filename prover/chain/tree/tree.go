package tree

import (
	"fmt"
	"sync"

	"rpp-node/prover/chain/native"
	"rpp-node/prover/field"
)

// MaxDepth is the largest depth of a tree.
const MaxDepth = 32

// Empty is the leaf that was never set.
var Empty = native.Hash(native.EmptyLeaf, nil)

// empties has, for each level, the node over nothing but empty leaves. Leaves are level 0.
var empties = sync.OnceValue(func() *[MaxDepth + 1]native.Digest {
	e := new([MaxDepth + 1]native.Digest)
	e[0] = Empty
	for i := range MaxDepth {
		e[i+1] = native.Node(e[i], e[i])
	}
	return e
})

// EmptyNode is the node over 2^height leaves that were never set.
func EmptyNode(height int) native.Digest { return empties()[height] }

// Tree is a tree of 2^depth leaves. It keeps the nodes that differ from empty ones: those
// over the first leaves, as far as these were set in order, one after another, the others
// by their places.
type Tree struct {
	levels [][]field.Elem // by level: its first nodes, a digest after another
	far    map[place]native.Digest
}

type place struct {
	level int
	index uint64
}

// New returns the tree of empty leaves. It panics unless depth is from 0 to MaxDepth:
// depths are constants of the chain.
func New(depth int) *Tree {
	if depth < 0 || depth > MaxDepth {
		panic(fmt.Sprintf("tree: depth %d is not supported", depth))
	}
	return &Tree{levels: make([][]field.Elem, depth+1), far: map[place]native.Digest{}}
}

// Build returns the tree whose first leaves are these.
func Build(leaves []native.Digest, depth int) *Tree {
	t := New(depth)
	for level := range t.levels {
		t.levels[level] = make([]field.Elem, 0, (len(leaves)>>level+1)*native.DigestLen)
	}
	t.SetAll(0, leaves)
	return t
}

// Depth is the number of levels between a leaf and the root.
func (t *Tree) Depth() int { return len(t.levels) - 1 }

// Leaves is the number of leaves, empty ones too.
func (t *Tree) Leaves() uint64 { return 1 << t.Depth() }

func (t *Tree) node(level int, index uint64) native.Digest {
	first := t.levels[level]
	if at := index * native.DigestLen; at < uint64(len(first)) {
		return native.Digest(first[at:])
	}
	if d, ok := t.far[place{level, index}]; ok {
		return d
	}
	return empties()[level]
}

func (t *Tree) set(level int, index uint64, d native.Digest) {
	first := t.levels[level]
	switch at := index * native.DigestLen; {
	case at < uint64(len(first)):
		copy(first[at:], d[:])
	case at == uint64(len(first)):
		t.levels[level] = append(first, d[:]...)
		delete(t.far, place{level, index})
	default:
		t.far[place{level, index}] = d
	}
}

func (t *Tree) check(index uint64) {
	if index >= t.Leaves() {
		panic(fmt.Sprintf("tree: no leaf %d in a tree of depth %d", index, t.Depth()))
	}
}

// Root is the root.
func (t *Tree) Root() native.Digest { return t.node(t.Depth(), 0) }

// Leaf is a leaf. It panics, as Set and Path do, if index is not below Leaves.
func (t *Tree) Leaf(index uint64) native.Digest {
	t.check(index)
	return t.node(0, index)
}

// Set replaces a leaf. A leaf set to Empty is one that was never set.
func (t *Tree) Set(index uint64, leaf native.Digest) {
	t.check(index)
	t.set(0, index, leaf)
	for level := range t.Depth() {
		left, right := t.node(level, index&^1), t.node(level, index|1)
		index /= 2
		t.set(level+1, index, native.Node(left, right))
	}
}

// SetAll replaces the leaves from first on. It hashes each node above them once, and many at
// a time.
func (t *Tree) SetAll(first uint64, leaves []native.Digest) {
	if len(leaves) == 0 {
		return
	}
	last := first + uint64(len(leaves)) - 1
	t.check(first)
	t.check(last)
	for i, leaf := range leaves {
		t.set(0, first+uint64(i), leaf)
	}
	nodes := make([]field.Elem, 0, (len(leaves)+3)*native.DigestLen)
	for level := range t.Depth() {
		nodes = nodes[:0]
		for i := first &^ 1; i <= last|1; i++ {
			child := t.node(level, i)
			nodes = append(nodes, child[:]...)
		}
		first, last = first/2, last/2
		above := nodes[:len(nodes)/2]
		native.Nodes(above, nodes)
		for i := first; i <= last; i++ {
			t.set(level+1, i, native.Digest(above[(i-first)*native.DigestLen:]))
		}
	}
}

// Path is the siblings of a leaf and of the nodes above it, from the leaf on.
func (t *Tree) Path(index uint64) []native.Digest {
	t.check(index)
	path := make([]native.Digest, t.Depth())
	for level := range path {
		path[level] = t.node(level, index^1)
		index /= 2
	}
	return path
}

// RootOf is the root of the tree in which a leaf has that path.
func RootOf(index uint64, leaf native.Digest, path []native.Digest) native.Digest {
	for _, sibling := range path {
		if index%2 == 0 {
			leaf = native.Node(leaf, sibling)
		} else {
			leaf = native.Node(sibling, leaf)
		}
		index /= 2
	}
	return leaf
}
