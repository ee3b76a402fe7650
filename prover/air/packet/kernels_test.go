//width:both

package packet

import (
	"math/rand/v2"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/guard"
	"rpp-node/prover/internal/op"
	"rpp-node/prover/platform/kernels"
)

// TestEveryInstruction: the random programs of TestMachine make every instruction that the
// interpreters have, with every choice of operands.
func TestEveryInstruction(t *testing.T) {
	seen := map[uint32]bool{}
	rng := rand.New(rand.NewPCG(4, 2))
	for range 400 {
		in := randomInstance(rng, extensions[0], 5+rng.IntN(200), rng.IntN(80), 1)
		for _, c := range Compile(in.x.Base, &in.table, in.widths...).code {
			seen[c.code] = true
		}
	}
	for code := range uint32(op.Codes) {
		o, flags := op.Of(code)
		readsA, _, _ := o.Shape()
		possible := o != op.End && o < op.Count && (readsA || flags&^op.Store == 0)
		switch {
		case o == op.Load:
			possible = flags == 0
		case o == op.Broadcast:
			possible = flags == op.Store // only for outputs
		case flags&op.AccB != 0:
			possible = o == op.Sub && flags&op.AccA == 0
		}
		if seen[code] != possible {
			t.Errorf("operation %d with flags %#x: seen %v, want %v", o, flags, seen[code], possible)
		}
	}
}

// TestFoldBounds folds the largest words with the largest coefficients: the sums must not
// overflow. Memory ends after the coefficients.
func TestFoldBounds(t *testing.T) {
	forEverySet(t, func(t *testing.T) {
		for _, x := range append(extensions, wideExtensions...) {
			f := x.Base
			for count := 1; count <= 2*segmentOutputs; count++ {
				tab := air.Table{Width: 1, MaxDegree: air.NoDegreeHint, Nodes: []air.Node{{Op: air.OpMain}}}
				tab.Constraints = make([]air.NodeID, count)
				largest := field.Elem(f.Modulus() - 1)
				coefs := make([]field.Elem, count*x.D)
				for i := range coefs {
					coefs[i] = largest
				}
				coefs = guard.Copy(t, guard.After, coefs)
				m := Compile(f, &tab, 1).NewMachine(nil)
				m.Rows(0, 0)[0] = []field.Elem{largest}
				want := f.Mul(f.FromUint(uint64(count)), f.Mul(largest, largest))
				for e, v := range m.FoldWide(1, x.D, coefs) {
					if e < x.D && v[0] != want {
						t.Fatalf("%d outputs: coefficient %d is %d, want %d", count, e, v[0], want)
					}
				}
			}
		}
	})
}

// TestFoldWide compares the sums of the wide extensions with sums of the outputs of Run, one row at a time.
func TestFoldWide(t *testing.T) {
	forEverySet(t, func(t *testing.T) {
		rng := rand.New(rand.NewPCG(4, 8))
		for _, x := range wideExtensions {
			f, n := x.Base, lanes(kernels.Active())
			for _, constraints := range []int{0, 1, 2, 7, segmentOutputs, 3*segmentOutputs + 1} {
				in := randomInstance(rng, x, 100, constraints, n)
				m := Compile(f, &in.table, in.widths...).NewMachine(in.publics)
				for _, rows := range []int{n, 3} {
					in.fill(m, 0, rows)
					want := make([]field.EWide, rows)
					m.Run(rows, func(k int, values []field.Elem) {
						for r, v := range values {
							for e := range x.D {
								want[r][e] = f.Add(want[r][e], f.Mul(in.coefs[k*x.D+e], v))
							}
						}
					})
					folded := m.FoldWide(rows, x.D, in.coefs)
					for e, got := range folded[:x.D] {
						for r := range want {
							if got[r] != want[r][e] {
								t.Fatalf("%d outputs, row %d: coefficient %d is %d, want %d", constraints, r, e, got[r], want[r][e])
							}
						}
					}
				}
			}
		}
	})
}

// TestRowsEnd: rows that end where memory does, of every width.
func TestRowsEnd(t *testing.T) {
	values := make([]field.Elem, 3*op.Group+1)
	for i := range values {
		values[i] = field.Elem(i)
	}
	forEverySet(t, func(t *testing.T) {
		for width := 1; width <= len(values); width++ {
			row := guard.Copy(t, guard.After, values[:width])
			tab := air.Table{Width: width, MaxDegree: air.NoDegreeHint}
			for c := range width {
				tab.Nodes = append(tab.Nodes, air.Node{Op: air.OpMain, B: int32(c)})
				tab.Constraints = append(tab.Constraints, air.NodeID(c))
			}
			m := Compile(field.Fields[0], &tab, width).NewMachine(nil)
			m.Rows(0, 0)[0] = row
			m.Run(1, func(k int, values []field.Elem) {
				if values[0] != row[k] {
					t.Fatalf("width %d: column %d is %d, want %d", width, k, values[0], row[k])
				}
			})
		}
	})
}

// TestRegistersOnly: a machine writes nothing before or after its registers.
func TestRegistersOnly(t *testing.T) {
	forEverySet(t, func(t *testing.T) {
		rng := rand.New(rand.NewPCG(4, 5))
		for range 50 {
			in := randomInstance(rng, wideExtensions[0], 100, 40, 3)
			m := Compile(in.x.Base, &in.table, in.widths...).NewMachine(in.publics)
			n := len(m.regs)
			guarded := aligned(n + 2*alignment)
			for i := range guarded {
				guarded[i] = 0xabcdef
			}
			clear(guarded[alignment:][:n])
			m.regs = guarded[alignment:][:n:n]
			in.fill(m, 0, 3)
			m.FoldWide(3, field.WideDegree, in.coefs)
			for i, v := range guarded {
				if (i < alignment || i >= alignment+n) && v != 0xabcdef {
					t.Fatalf("%s: word %d outside of %d was written", kernels.Active(), i-alignment, n)
				}
			}
		}
	})
}
