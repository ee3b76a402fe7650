package jobspec

import (
	"errors"
	"strings"
	"testing"

	"rpp-node/cluster/fault"
	"rpp-node/prover/air"
	"rpp-node/prover/definition"
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/usercircuit"
	"rpp-node/prover/usercircuit/registered"
)

func TestRemedyOfALimitPointsTheRightWay(t *testing.T) {
	table := air.Table{Name: "t", Width: 1, Packed: true, MaxDegree: air.NoDegreeHint}
	c := &air.Circuit{Field: field.KoalaBear, Tables: []air.Table{table}}
	for logBlowup, raise := range map[int]bool{0: true, registered.MaxLogBlowup + 1: false} {
		params := fri.Params{LogBlowup: logBlowup, MaxLogArity: 1, NumQueries: 1}
		s, err := system.NewCustom(c, field.KoalaBear4, merkle.Keccak, params, system.DefaultProtocol(merkle.Keccak, params))
		if err != nil {
			t.Fatal(err)
		}
		_, err = usercircuit.Registered(definition.EncodeBody(s))
		refusal, ok := errors.AsType[*fault.Error](CircuitError(err))
		if !ok || refusal.Code != fault.CodeTooBig || strings.HasPrefix(refusal.Remedy, "raise") != raise {
			t.Errorf("a blow-up of 2^%d: %v", logBlowup, refusal)
		}
	}
}
