package aggregate

import (
	"fmt"
	"os"
	"slices"
	"testing"

	"rpp-node/prover/aggregate/internal/machine"
	"rpp-node/prover/platform/testenv"
)

// flow follows single elements through the copies and the hashes of a program. It ignores arithmetic, so that a
// value does not count as bound merely because some equation uses it.
type flow struct {
	class   []int // union-find over all elements: those that the pack unit makes equal
	hashes  []struct{ in, out []int }
	anchors []int // elements that are public, compared with an earlier value, or split into bits
	chosen  []int // by the prover
}

func elementsOf(cells ...machine.Cell) (list []int) {
	for _, c := range cells {
		for i := range machine.BlockLen {
			list = append(list, int(c)*machine.BlockLen+i)
		}
	}
	return list
}

func (f *flow) find(e int) int {
	for f.class[e] != e {
		f.class[e] = f.class[f.class[e]]
		e = f.class[e]
	}
	return e
}

func (f *flow) addPack(o machine.Pack) {
	x := elementsOf(o.X.Cell)
	for i, p := range o.Parts {
		switch {
		case o.Role == machine.Ask || o.X.Mode == machine.Read && p.Mode == machine.Read:
			f.anchors = append(f.anchors, x[i])
		case p.Mode != machine.Off:
			f.class[f.find(x[i])] = f.find(elementsOf(p.Cell)[0])
		}
		if o.X.Mode == machine.Write && p.Mode != machine.Read {
			f.chosen = append(f.chosen, x[i])
		}
	}
}

// unbound counts the elements that the prover chooses, and those among them from which no chain of hashes leads to
// an anchor. An element that an ALU operation introduces must be a bit or an inverse.
func unbound(code *machine.Code) (chosen, free int) {
	f := &flow{class: make([]int, code.Cells*machine.BlockLen), anchors: elementsOf(code.Pack[0].X.Cell)}
	for i := range f.class {
		f.class[i] = i
	}
	for _, o := range code.Pack {
		f.addPack(o)
	}
	for _, o := range code.Node {
		f.hashes = append(f.hashes, struct{ in, out []int }{elementsOf(o.Current, o.Sibling.Cell), elementsOf(o.Out)})
		if o.Sibling.Mode == machine.Off {
			f.chosen = append(f.chosen, elementsOf(o.Sibling.Cell)...)
		}
	}
	squeezed := map[int]bool{}
	for _, o := range code.Sponge {
		f.hashes = append(f.hashes, struct{ in, out []int }{elementsOf(o.In[0].Cell, o.In[1].Cell, o.In[2].Cell), elementsOf(o.Out[:]...)})
		for _, p := range o.In {
			if p.Mode != machine.Read {
				f.chosen = append(f.chosen, elementsOf(p.Cell)...)
			}
		}
		for _, e := range elementsOf(o.Out[:machine.RateCells]...) {
			squeezed[f.find(e)] = true
		}
	}
	for _, o := range code.ALU {
		a, c, asserts := elementsOf(o.A.Cell)[0], elementsOf(o.C)[0], o.Out.Mode == machine.Read
		switch {
		case o.A.Mode != machine.Read:
			bit := asserts && o.B == o.A.Cell && o.Product == base.Neg(o.OfA)
			inverse, zeroTest := asserts && o.Constant != 0, !asserts
			if chosen++; o.Product == 0 || !bit && !inverse && !zeroTest {
				free++
			}
		case asserts && o.Product == 0 && o.OfC == 0: // an unused witness of grinding must be zero
			f.anchors = append(f.anchors, a)
		case asserts && o.Product == 0 && squeezed[f.find(c)]: // a sample that is split into bits
			f.anchors = append(f.anchors, c)
		}
	}
	madeBy := map[int][]int{}
	for _, h := range f.hashes {
		for _, e := range h.out {
			madeBy[f.find(e)] = h.in
		}
	}
	bound := make([]bool, len(f.class))
	for todo := f.anchors; len(todo) > 0; {
		e := f.find(todo[len(todo)-1])
		if todo = todo[:len(todo)-1]; !bound[e] {
			bound[e], todo = true, append(todo, madeBy[e]...)
		}
	}
	for _, e := range f.chosen {
		if !bound[f.find(e)] {
			free++
		}
	}
	return chosen + len(f.chosen), free
}

// The traps use programs with two queries. This test reads the programs of the release, and needs no proof.
// Outside a gate, it reads one program of each kind.
func TestReleasedProgramsHashAllAdvice(t *testing.T) {
	testenv.Long(t)
	total, programs := 0, NewSet(testChain).programs
	if !testenv.InGate() {
		quick := []string{Join.String(), Adopt.String(), "seal/poseidon2", "lift/pruning/block-16"}
		programs = slices.DeleteFunc(slices.Clone(programs), func(l listing) bool { return !slices.Contains(quick, l.Name) })
	}
	for _, l := range programs {
		code := must(released.compile(&l)).Code
		chosen, free := unbound(&code)
		if total += chosen; free > 0 {
			t.Errorf("%s: %d of %d chosen values are not bound", l.Name, free, chosen)
		}
		if l.Name != Adopt.String() {
			continue
		}
		// The analysis must notice a path that is not compared, and a transcript that forgets its past.
		noAsk, forgetful := code, code
		at := slices.IndexFunc(code.Pack, func(o machine.Pack) bool { return o.Role == machine.Ask })
		noAsk.Pack = slices.Delete(slices.Clone(code.Pack), at, at+1)
		forgetful.Sponge = slices.Clone(code.Sponge)
		forgetful.Sponge[100].In[2].Cell = machine.Zero
		for i, broken := range []*machine.Code{&noAsk, &forgetful} {
			if _, free := unbound(broken); free == 0 {
				t.Errorf("planted fault %d is not noticed", i+1)
			}
		}
	}
	fmt.Printf("data-flow programs=%d chosen_values=%d\n", len(programs), total)
}

func TestEveryByteBeforeTheProofIsBound(t *testing.T) {
	testenv.Long(t)
	file := must(os.ReadFile("testdata/sample.v1.aggregate"))
	body := len(file) - 32
	head := body - len(must(SetOf(testChain).Verify(file)).Proof)
	for at := range head {
		for _, mask := range []byte{1, 0x80} {
			changed := slices.Clone(file[:body])
			changed[at] ^= mask
			if _, err := SetOf(testChain).VerifyNode(withChecksum(changed)); err == nil {
				t.Errorf("byte %d is not bound", at)
			}
		}
	}
	t.Logf("%d changed files", 2*head)
}
