package packet

import (
	"math/rand/v2"
	"testing"

	"rpp-node/prover/goldilocks/air"
	"rpp-node/prover/goldilocks/field"
	"rpp-node/prover/platform/kernels"
)

// TestPacketLengths has programs with enough registers for each length, and runs full and partial packets.
func TestPacketLengths(t *testing.T) {
	forEverySet(t, func(t *testing.T) {
		rng := rand.New(rand.NewPCG(4, 9))
		for _, c := range []struct{ live, lanes int }{{10, 128}, {450, 64}, {900, 32}} {
			in := randomInstance(rng, extensions[0], 60, 10, c.lanes+minLanes+1)
			f := in.x.Base
			b := air.Extend(f, &in.table, 0, 0)
			for _, id := range in.table.Constraints {
				b.AssertZero(b.Node(id))
			}
			// Every link of the chain stays live until the last link is known.
			chain := []air.Expr{b.Main(0)}
			for i := range c.live {
				chain = append(chain, chain[i].Square().Add(b.Next(0)))
			}
			for _, link := range chain {
				b.AssertZero(link.Mul(chain[c.live]))
			}
			in.table = b.Table()
			in.coefs = elems(rng, f, in.x.D*len(in.table.Constraints))
			in.check(t, c.lanes)
			if kernels.Active() == kernels.Portable {
				continue
			}
			m := Compile(f, &in.table, in.widths...).NewMachine(in.publics)
			extra := (len(m.regs) - m.p.registers*minLanes) * field.WordBytes
			if m.Lanes() != c.lanes || extra > LongPacketBytes {
				t.Errorf("%d live values take %d lanes and %d extra bytes, want %d and at most %d", c.live, m.Lanes(), extra, c.lanes, LongPacketBytes)
			}
		}
	})
}
