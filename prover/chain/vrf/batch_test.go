package vrf

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"testing"

	"rpp-node/prover/chain/validator"
	"rpp-node/prover/circuit/gadget"
	"rpp-node/prover/field"
)

// VerifyAll says of each claim what Verify says, whatever stands beside it.
func TestVerifyAll(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	randomness := digest(7)
	const slot, round = 11, 2
	var good []Claim
	for i := range 20 {
		k, err := Generate([32]byte{byte(i)}, Window{First: slot, Count: 1})
		if err != nil {
			t.Fatal(err)
		}
		_, p, err := k.Evaluate(slot, round, randomness)
		if err != nil {
			t.Fatal(err)
		}
		good = append(good, Claim{k.Root(), p})
	}
	none := field.Elem(gadget.Field.Modulus())
	corrupt := []func(c *Claim, p *Proof){
		func(*Claim, *Proof) {},
		func(c *Claim, _ *Proof) { c.Root[r.IntN(8)] ^= 1 },
		func(_ *Claim, p *Proof) { p.Secret[r.IntN(8)] ^= 1 },
		func(_ *Claim, p *Proof) { p.Secret[r.IntN(8)] = none },
		func(_ *Claim, p *Proof) { p.Path[r.IntN(Depth)][r.IntN(8)] ^= 1 },
		func(_ *Claim, p *Proof) { p.Path[r.IntN(Depth)][r.IntN(8)] = none },
	}
	for _, n := range []int{0, 1, 15, 16, 20} {
		if errs := VerifyAll(slot, round, good[:n]); errs != nil {
			t.Fatalf("%d good ones: %v", n, errors.Join(errs...))
		}
		for _, at := range [][2]int{{slot, round}, {slot, round + 1}, {validator.SlotsPerEpoch, 0}, {0, validator.Rounds}} {
			slot, round := uint16(at[0]), uint8(at[1])
			claims := make([]Claim, n)
			for i := range claims {
				p := *good[i].Proof
				claims[i] = Claim{good[i].Root, &p}
				corrupt[r.IntN(len(corrupt))](&claims[i], &p)
			}
			errs := VerifyAll(slot, round, claims)
			for i, c := range claims {
				var got error
				if errs != nil {
					got = errs[i]
				}
				output := Output(c.Proof.Secret, Input(randomness, slot, round))
				if want := Verify(c.Root, slot, round, randomness, output, c.Proof); fmt.Sprint(got) != fmt.Sprint(want) {
					t.Errorf("claim %d of %d: %v, alone %v", i, n, got, want)
				}
			}
		}
	}
}
