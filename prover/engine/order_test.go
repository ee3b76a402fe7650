package engine_test

import (
	"errors"
	"runtime/debug"
	"testing"

	"rpp-node/prover/device"
	"rpp-node/prover/driver"
	"rpp-node/prover/engine"
	"rpp-node/prover/merkle"
	"rpp-node/prover/shapetest/plantest"
	"rpp-node/prover/stark"
)

// A worker's device makes such orders. Its key exists before the job, and the job's demand includes the key's values.
func TestJobOfAClusterGetsTheCommonPlan(t *testing.T) {
	defer debug.SetMemoryLimit(debug.SetMemoryLimit(-1))
	errAdmitted := errors.New("the attempt was admitted")
	for i, c := range plantest.Cases(t) {
		key := &engine.Key{Key: &stark.Key{Sys: c.Sys}}
		if i%2 == 0 {
			c.Sys.PrepCap = make([]merkle.Digest, 1)
			key.Key = driver.NewDividedKey(c.Sys, nil)
		}
		got := driver.Plan{Key: key.Kind()}
		order := engine.Order{Key: key, Statement: c.Statement(), Traces: driver.Generated(func(m driver.Mode) (*stark.Witness, error) {
			got.Mode = m
			return nil, errAdmitted
		})}
		p := c.Plans(got.Key).Choose(c.Limit)
		shape := driver.Shape{Sys: c.Sys, Statement: c.Statement(), Workers: c.Workers, Keys: got.Key}
		order.OtherBytes = p.Footprint.Peak - shape.Footprint(p.Mode).Peak
		_, err := order.Make(engine.Options{Device: device.NewCPU(c.Workers), MemoryLimit: c.Limit})
		if errors.Is(err, errAdmitted) {
			err = nil
		}
		c.Check(t, got.Key, got, err)
	}
}
