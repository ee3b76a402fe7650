package definition_test

import (
	"errors"
	"fmt"
	"testing"

	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system/codec"
	"rpp-node/prover/system/verifier"
)

func init() { testenv.UseRecordedNonces() }

func TestRandomCircuitsOverLargerExtensions(t *testing.T) {
	testenv.Long(t)
	for seed := range uint64(30) {
		x := []*field.Ext{field.KoalaBear8, field.BabyBear8, field.BabyBear5}[seed%3]
		t.Run(fmt.Sprint(seed), func(t *testing.T) { checkEveryPlan(t, drawAmong(t, seed, 7+int(seed%5), seed%2 == 0, x), seed) })
	}
}

// The seeds cover every extension with both hashes, both plain and hiding.
func TestRandomCircuitsWithSHA256AndBLAKE3(t *testing.T) {
	testenv.Long(t)
	extensions := []*field.Ext{field.KoalaBear4, field.BabyBear4, field.KoalaBear5, field.BabyBear5, field.KoalaBear8, field.BabyBear8}
	for i := range uint64(60) {
		seed := otherByteHashes + i
		t.Run(fmt.Sprint(seed), func(t *testing.T) { checkEveryPlan(t, drawAmong(t, seed, 7+int(i%4), i >= 30, extensions[i%6]), seed) })
	}
}

func TestDegree8IsRefusedWithTheSmallElementType(t *testing.T) {
	c, st := drawAmong(t, 0, 3, false, field.KoalaBear8).open(t)
	_, proving := stark.Prove(c.Key, &stark.Witness{}, whole())
	_, decoding := c.Sys.Codec().Decode(nil, 1)
	for _, err := range []error{proving, decoding, verifier.Verify(c.Sys, st, &codec.Proof{})} {
		if !errors.Is(err, field.ErrElementType) {
			t.Errorf("%v, want ErrElementType", err)
		}
	}
}
