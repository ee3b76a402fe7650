package aggregatejob

import (
	"rpp-node/prover/aggregate"
	"rpp-node/prover/driver"
	"rpp-node/prover/engine"
	"rpp-node/prover/internal/hidden"
	"rpp-node/prover/spec"
)

// Dimensions describes the proof of a node job on a device with that many workers. Its ProvingPlans are those from which that device
// chooses. An import has no proof to make, so only aggregate.Set.Cost describes it.
func Dimensions(sp *spec.Spec, workers int) (driver.Dimensions, error) {
	if _, err := aggregate.RecordOf(sp); err != nil {
		return driver.Dimensions{}, err
	}
	return ProgramDimensions(aggregate.SetOf(sp.ChainID), sp.Variant, workers), nil
}

// ProgramDimensions is Dimensions for any node of a program.
func ProgramDimensions(s *aggregate.Set, program string, workers int) driver.Dimensions {
	return hidden.Of(s).(func(string, int) driver.Dimensions)(program, workers)
}

// Make is aggregate.Key.Make with the options of package engine. The key must come from aggregate.Set.LoadKey.
func Make(k *aggregate.Key, sp *spec.Spec, children [][]byte, o engine.Options) ([]byte, error) {
	makeNode := hidden.Of(k).(func(*spec.Spec, [][]byte, engine.Options) ([]byte, error))
	return makeNode(sp, children, o)
}
