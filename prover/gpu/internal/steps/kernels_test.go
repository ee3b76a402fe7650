package steps

import (
	"errors"
	"slices"
	"testing"

	"rpp-node/prover/engine/shard"
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/challenger"
)

var hashes = []merkle.Kind{merkle.Poseidon2, merkle.Keccak}

// fuzz compares the steps of the built-in families' kinds of proofs with the processor's.
func fuzz(t *testing.T, d *Device, seeds int) {
	exts := []*field.Ext{field.KoalaBear5, field.KoalaBear4, field.BabyBear4}
	for seed := range seeds {
		if err := d.examine(fuzzedExam(seed, exts[seed%len(exts)], hashes[seed%len(hashes)])); err != nil {
			t.Fatalf("seed %d: %v", seed, err)
		}
	}
}

func TestDenominatorThatVanishes(t *testing.T) {
	d, e := open(t), standardExam(field.KoalaBear5, merkle.Keccak)
	e.draw = func() field.Elem { return 0 }
	k, w, err := e.set()
	must(t, err)
	job := begin[field.E](d, shard.NewJob(k.Sys, k.Prep, k.Programs, e.logs, w.Publics, e.plan), w.Traces)
	defer job.Release()
	c := &shard.Challenges{Lookups: system.Over[field.E](k.Sys).Lookup(challenger.New(e.hash, e.x))}
	clear(c.Lookups.Prefix)
	if _, err := job.Terminal(c, 0); !errors.Is(err, shard.ErrDenominator) {
		t.Error(err)
	}
}

func TestPasses(t *testing.T) {
	for log, want := range map[int][]pass{
		0:  {{0, 0, 0}},
		12: {{0, 12, 0}},
		17: {{0, 12, 0}, {12, 5, 7}},
		21: {{0, 12, 0}, {12, 9, 3}},
		22: {{0, 12, 0}, {12, 9, 3}, {21, 1, 11}},
	} {
		if got := passes(log, sectorBits); !slices.Equal(got, want) {
			t.Errorf("2^%d rows: %v, want %v", log, got, want)
		}
	}
}
