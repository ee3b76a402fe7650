package estimate

import (
	"testing"
	"time"

	"rpp-node/prover/air"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/field"
	"rpp-node/prover/lookup"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/fri"
)

// With a clock that ticks once for each reading, the estimate shows how stages and grinding are scaled.
func TestProofTimeScales(t *testing.T) {
	estimate := func(logRows, powBits int) time.Duration {
		b := air.NewBuilder(field.KoalaBear, "wide", 1000, 1)
		b.AssertEqual(b.Main(0).Mul(b.NewPeriodic()), b.Public(0))
		params := fri.Params{LogBlowup: 1, MaxLogArity: 1, NumQueries: 1, QueryPoWBits: powBits}
		c := lookup.Pack(&air.Circuit{Field: field.KoalaBear, Tables: []air.Table{b.Table()}}, []lookup.Rules{{LogHeight: logRows, Periods: []int{2}}})
		s, err := system.NewCustom(c, field.ExtOf(c.Field, 4), merkle.Keccak, params, system.DefaultProtocol(merkle.Keccak, params))
		if err != nil {
			t.Fatal(err)
		}
		var clock time.Time
		took, err := ProofTime(s, []int{logRows}, device.NewCPU(1), func() time.Time {
			clock = clock.Add(time.Second)
			return clock
		})
		if err != nil {
			t.Fatal(err)
		}
		return took
	}
	tall, taller := estimate(20, 0), estimate(21, 0)
	if ratio := float64(taller) / float64(tall); ratio < 2 || ratio > 2.1 {
		t.Errorf("twice the rows take %.2f times as long", ratio)
	}
	if more := estimate(2, 25) - estimate(2, 0); more.Round(time.Second) != (1<<25)/grindSample*time.Second {
		t.Errorf("25 bits of grinding add %v", more)
	}
}
