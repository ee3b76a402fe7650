package shard

import (
	"math/rand/v2"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
)

// TestExtGraph compares products and inverses in the graph with the extension's own.
func TestExtGraph(t *testing.T) {
	for _, x := range extensions {
		rng := rand.New(rand.NewPCG(1, 4))
		b := air.NewBuilder(x.Base, "t", 1, 2*x.D)
		g := newExtGraph(x, b)
		u, v := g.fromLeaves(0, b.Public), g.fromLeaves(x.D, b.Public)
		g.assertZero(g.mul(u, v))
		for k := 1; k < x.D; k++ {
			g.assertZero(g.frobenius(u, k))
		}
		conjugates, norm := g.norm(u)
		g.assertZero(g.scale(conjugates, g.inverse(norm)))
		tab := b.Table()
		for range 20 {
			a, c := extElem(rng, x), extElem(rng, x)
			if rng.IntN(5) == 0 {
				a = field.E{}
			}
			want := []field.E{x.Mul(a, c)}
			for k := 1; k < x.D; k++ {
				want = append(want, x.Frobenius(a, k))
			}
			want = append(want, x.Inv(a))
			nodes := air.EvalPointOf(&tab, field.Over[field.E](x), &air.PointOf[field.E]{Publics: append(append([]field.Elem(nil), a[:x.D]...), c[:x.D]...)})
			for k, id := range tab.Constraints {
				if nodes[id][0] != want[k/x.D][k%x.D] {
					t.Fatalf("degree %d: result %d, coefficient %d", x.D, k/x.D, k%x.D)
				}
			}
		}
	}
}
