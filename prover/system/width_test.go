//width:both

package system_test

import (
	"errors"
	"strings"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/field"
	"rpp-node/prover/lookup"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
	"rpp-node/prover/system/fri"
)

func TestHashesOfTheOtherWidthAreRefused(t *testing.T) {
	f := field.Fields[0]
	x, own, others := field.ChallengeExt(f, 5), merkle.Poseidon2, []merkle.Kind{merkle.Poseidon2W8, merkle.Poseidon2W12, merkle.Poseidon2W12W8}
	if field.WordBytes == 8 {
		own, others = merkle.Poseidon2W8, []merkle.Kind{merkle.Poseidon2, merkle.Poseidon2W16}
	}
	c := lookup.Pack(&air.Circuit{Field: f, Tables: []air.Table{air.NewBuilder(f, "t", 1, 0).Table()}}, make([]lookup.Rules, 1))
	build := func(hash, transcript merkle.Kind) error {
		_, err := system.NewCustom(c, x, hash, fri.Params{LogBlowup: 1, MaxLogArity: 1, NumQueries: 1}, system.Protocol{Challenger: challenger.KindOf(transcript)})
		return err
	}
	if err := build(own, own); err != nil {
		t.Fatal(err)
	}
	for _, other := range others {
		for _, err := range []error{build(other, own), build(own, other)} {
			if !errors.Is(err, system.ErrProtocol) || !strings.Contains(err.Error(), "is not defined over "+f.Name()) {
				t.Errorf("%s: %v", other, err)
			}
		}
	}
}
