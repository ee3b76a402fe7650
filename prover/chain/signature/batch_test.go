package signature

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"

	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/field"
	"rpp-node/prover/poseidon2"
)

// VerifyAll says of each claim what Verify says, whatever stands beside it.
func TestVerifyAll(t *testing.T) {
	k := generate(t, 3*Leaves, Window{First: 77, Count: 40})
	r := rand.New(rand.NewPCG(1, 2))
	var good []Claim
	for i := range 40 {
		m := message(i)
		good = append(good, Claim{k.Public(), m, sign(t, k, 3*Leaves+77+uint32(i), m)})
	}
	corrupt := []func(c *Claim, s *Signature){
		func(*Claim, *Signature) {},
		func(c *Claim, _ *Signature) { c.Key[r.IntN(8)] ^= 1 },
		func(c *Claim, _ *Signature) { c.Message = message(r.Int()) },
		func(_ *Claim, s *Signature) { s.Leaf ^= 1 },
		func(_ *Claim, s *Signature) { s.Leaf = LeafLimit },
		func(_ *Claim, s *Signature) { s.Salt[r.IntN(SaltLen)] = field.Elem(gadget.Field.Modulus()) },
		func(_ *Claim, s *Signature) { s.Values[r.IntN(Chains)][r.IntN(8)] ^= 1 },
		func(_ *Claim, s *Signature) { s.Values[r.IntN(Chains)][0] = field.Elem(gadget.Field.Modulus()) },
		func(_ *Claim, s *Signature) { s.Path[r.IntN(Depth)][r.IntN(8)] ^= 1 },
	}
	const lanes = poseidon2.Lanes
	for _, n := range []int{0, 1, lanes - 1, lanes, lanes + 1, 40} {
		if errs := VerifyAll(good[:n]); errs != nil {
			t.Fatalf("%d good ones: %v", n, errors.Join(errs...))
		}
		claims := make([]Claim, n)
		for i := range claims {
			s := *good[i].Signature
			claims[i] = Claim{good[i].Key, good[i].Message, &s}
			corrupt[r.IntN(len(corrupt))](&claims[i], &s)
		}
		errs := VerifyAll(claims)
		for i, c := range claims {
			var got error
			if errs != nil {
				got = errs[i]
			}
			if want := Verify(c.Key, c.Message, c.Signature); fmt.Sprint(got) != fmt.Sprint(want) {
				t.Errorf("claim %d of %d: %v, alone %v", i, n, got, want)
			}
		}
	}
}

func BenchmarkVerifyAll(b *testing.B) {
	k, err := Generate([32]byte{1}, 0, Window{Count: 1})
	if err != nil {
		b.Fatal(err)
	}
	s, err := k.Sign(0, message(1))
	if err != nil {
		b.Fatal(err)
	}
	claims := make([]Claim, 128)
	for i := range claims {
		claims[i] = Claim{k.Public(), message(1), s}
	}
	for b.Loop() {
		if VerifyAll(claims) != nil {
			b.Fatal("refused")
		}
	}
}
