package engine_test

import (
	"testing"

	"rpp-node/prover/engine"
	"rpp-node/prover/usercircuit/shapetest"
	"rpp-node/prover/usercircuit/shapetest/plantest"
)

func TestEachPlanNeedsLessThanThePreviousPlan(t *testing.T) {
	type way struct {
		engine.Mode
		key engine.KeyKind
	}
	chosen := map[way]int{}
	for _, c := range plantest.Cases(t) {
		plans := c.Plans(engine.AnyKey)
		for i, p := range plans[1:] {
			if p.Footprint.Peak >= plans[i].Footprint.Peak {
				t.Errorf("%+v: plan %d saves nothing", c.Copy, i+1)
			}
		}
		for _, kind := range []engine.KeyKind{engine.KeyOrdinary, engine.KeyCompact, engine.KeyDivided} {
			if least := c.Plans(kind).Smallest(); least.Footprint.Peak < plans.Smallest().Footprint.Peak {
				t.Errorf("%+v: key %d needs less than any key", c.Copy, kind)
			}
		}
		p, _ := c.Want(engine.AnyKey)
		chosen[way{p.Mode, p.Key}]++
	}
	if len(chosen) != 7 { // The tests of the entry points rely on that.
		t.Errorf("the cases lack a refusal, or one of two modes with one of three keys: %v", chosen)
	}
}

// The values are half the size of the extension here, so a plan that omits them exceeds its limit.
func TestPlanCountsTheValuesOfAnOrdinaryKey(t *testing.T) {
	c := shapetest.Copy{LogRows: 18, Width: 1, PrepWidth: 256, LogBlowup: 1}
	const valuesBytes = 4 * 256 << 18
	dims := engine.Dimensions{Sys: c.Body(t), Statement: c.Statement(), Workers: 2, Keys: engine.AnyKey}
	if p := dims.Plans(engine.Mode{})[0]; p.Key != engine.KeyOrdinary || p.Footprint.Peak < 3*valuesBytes {
		t.Errorf("key %d needs only %d MiB", p.Key, p.Footprint.Peak>>20)
	}
}

// Many threads extend the values in blocks. A buffer for each panel would be as large as the values themselves.
func TestMakingADividedKeyNeedsNoMoreThanItsFrugalProof(t *testing.T) {
	for _, workers := range []int{2, 8, 64} {
		c := shapetest.Copy{LogRows: 20, Width: 9, PrepWidth: 484, LogBlowup: 1}
		dims := engine.Dimensions{Sys: c.Body(t), Statement: c.Statement(), Workers: workers, Keys: engine.KeyDivided}
		least, proof := dims.Plans(engine.Mode{}).Smallest().Footprint.Peak, dims.Footprint(engine.Mode{Frugal: true}).Peak
		if least > proof {
			t.Errorf("%d threads: the least plan needs %d MiB, but its proof only %d MiB", workers, least>>20, proof>>20)
		}
	}
}
