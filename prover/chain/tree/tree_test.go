package tree

import (
	"testing"

	"pgregory.net/rapid"

	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/field"
)

func digest(v uint64) gadget.Digest {
	return gadget.Hash(gadget.TransactionLeaf, []field.Elem{gadget.Field.FromUint(v)})
}

// whole is the root by definition.
func whole(leaves []gadget.Digest) gadget.Digest {
	if len(leaves) == 1 {
		return leaves[0]
	}
	return gadget.Node(whole(leaves[:len(leaves)/2]), whole(leaves[len(leaves)/2:]))
}

// Whatever is set, in whatever order, roots, leaves and paths are those of the plain tree.
func TestTreeIsThePlainTree(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		depth := rapid.IntRange(0, 6).Draw(t, "depth")
		plain := make([]gadget.Digest, 1<<depth)
		for i := range plain {
			plain[i] = Empty
		}
		built := rapid.IntRange(0, len(plain)).Draw(t, "built")
		for i := range built {
			plain[i] = digest(uint64(i))
		}
		tree := Build(plain[:built], depth)
		if tree.Root() != whole(plain) {
			t.Fatal("Build: another root")
		}
		for _, i := range rapid.SliceOfN(rapid.IntRange(0, len(plain)-1), 0, 20).Draw(t, "set") {
			plain[i] = digest(rapid.Uint64Range(0, 5).Draw(t, "leaf"))
			tree.Set(uint64(i), plain[i])
			if tree.Root() != whole(plain) {
				t.Fatalf("leaf %d set: another root", i)
			}
		}
		first := rapid.IntRange(0, len(plain)).Draw(t, "first")
		run := make([]gadget.Digest, rapid.IntRange(0, len(plain)-first).Draw(t, "run"))
		for i := range run {
			run[i] = digest(uint64(100 + i))
		}
		copy(plain[first:], run)
		tree.SetAll(uint64(first), run)
		if tree.Root() != whole(plain) {
			t.Fatalf("%d leaves set from %d on: another root", len(run), first)
		}
		for i, leaf := range plain {
			path := tree.Path(uint64(i))
			if len(path) != depth || tree.Leaf(uint64(i)) != leaf || RootOf(uint64(i), leaf, path) != tree.Root() {
				t.Fatalf("leaf %d: another leaf or path", i)
			}
		}
	})
}

// The deepest tree holds leaves far apart.
func TestSparse(t *testing.T) {
	tree := New(MaxDepth)
	if tree.Root() != empties()[MaxDepth] {
		t.Error("the empty tree has another root")
	}
	set := []uint64{0, 1, 1<<32 - 1, 1 << 31, 12345678}
	for _, i := range set {
		tree.Set(i, digest(i))
	}
	for _, i := range set {
		if tree.Leaf(i) != digest(i) || RootOf(i, digest(i), tree.Path(i)) != tree.Root() {
			t.Errorf("leaf %d is lost", i)
		}
	}
	if i := uint64(77); tree.Leaf(i) != Empty || RootOf(i, Empty, tree.Path(i)) != tree.Root() {
		t.Error("a leaf that was never set is not empty")
	}
	for _, i := range set {
		tree.Set(i, Empty)
	}
	if tree.Root() != empties()[MaxDepth] {
		t.Error("emptied again, it has another root")
	}
}

func TestMisuse(t *testing.T) {
	for name, f := range map[string]func(){
		"too deep":        func() { New(MaxDepth + 1) },
		"negative depth":  func() { New(-1) },
		"too many leaves": func() { Build(make([]gadget.Digest, 5), 2) },
		"set outside":     func() { New(3).Set(8, Empty) },
		"a run outside":   func() { New(3).SetAll(7, make([]gadget.Digest, 2)) },
		"path outside":    func() { New(3).Path(8) },
		"leaf outside":    func() { New(3).Leaf(8) },
	} {
		func() {
			defer func() {
				if recover() == nil {
					t.Errorf("%s: no panic", name)
				}
			}()
			f()
		}()
	}
}

func BenchmarkBuild(b *testing.B) {
	leaves := make([]gadget.Digest, 1<<16)
	for i := range leaves {
		leaves[i] = Empty
	}
	for b.Loop() {
		Build(leaves, 16)
	}
}

func BenchmarkSet(b *testing.B) {
	t, i := New(MaxDepth), uint64(0)
	for b.Loop() {
		t.Set(i, Empty)
		i++
	}
}
