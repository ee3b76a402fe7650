package tree

import (
	"slices"
	"testing"

	"pgregory.net/rapid"
)

// Replay leaves the same tree as Set, and says what Path and Root do on the way.
func TestReplay(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		depth := rapid.SampledFrom([]int{0, 1, 4, MaxDepth}).Draw(t, "depth")
		one, all := New(depth), New(depth)
		place := rapid.OneOf(rapid.Uint64Range(0, min(7, one.Leaves()-1)), rapid.Uint64Range(0, one.Leaves()-1))
		for i := range rapid.IntRange(0, 5).Draw(t, "before") {
			index := place.Draw(t, "index")
			one.Set(index, digest(uint64(i)))
			all.Set(index, digest(uint64(i)))
		}
		var changes []Change
		for i := range rapid.IntRange(0, 2*replayedTogether+9).Draw(t, "changes") {
			c := Change{Index: place.Draw(t, "index"), Look: rapid.Bool().Draw(t, "look")}
			if !c.Look {
				c.Leaf = digest(uint64(100 + i))
			}
			changes = append(changes, c)
		}
		steps := all.Replay(changes)
		for i, c := range changes {
			if !slices.Equal(steps[i].Path, one.Path(c.Index)) {
				t.Fatalf("change %d of %v: another path", i, changes)
			}
			if !c.Look {
				one.Set(c.Index, c.Leaf)
			}
			if steps[i].Root != one.Root() {
				t.Fatalf("change %d of %v: another root", i, changes)
			}
		}
		for _, c := range changes {
			if all.Leaf(c.Index) != one.Leaf(c.Index) || !slices.Equal(all.Path(c.Index), one.Path(c.Index)) {
				t.Fatal("another tree")
			}
		}
	})
}
