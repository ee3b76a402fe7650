package bench

import (
	"fmt"
	"testing"
	"time"

	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/keycmd"
	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/key"
	"rpp-node/prover/platform/memory"
	"rpp-node/prover/platform/testenv/paired"
	"rpp-node/prover/system"
)

// spanProofs are the proofs of TestMeasureSpan.
func spanProofs(t *testing.T) []namedProof {
	return []namedProof{
		{"state", blockProof},
		{"poseidon2-air-keccak", airProof(t, "poseidon2", 15, "keccak")},
		{"poseidon2-air-poseidon2", airProof(t, "poseidon2", 15, "poseidon2")},
		{"keccak-air-keccak", airProof(t, "keccak-f", 14, "keccak")},
		{"keccak-air-poseidon2", airProof(t, "keccak-f", 14, "poseidon2")},
	}
}

type namedProof struct {
	name  string
	proof func(*testing.T, *device.CPU) wholeProof
}

// TestMeasureSpan records the figures of 'bench --span' for large proofs.
func TestMeasureSpan(t *testing.T) {
	proofs := spanProofs(t) // This precedes the skip, so that every run of the tests finds an unknown name.
	paired.Only(t)
	memory.UseClock(time.Now) // as the program does
	for _, c := range proofs {
		t.Run(c.name, func(t *testing.T) {
			one := device.NewCPU(1)
			proof := c.proof(t, one)
			for range paired.Count(t) {
				f, err := proof.measure(one)
				check(t, err)
				paired.Record(t, c.name+"-work", f.WorkMS/1e3)
				paired.Record(t, c.name+"-span", f.SpanMS/1e3)
				for _, s := range f.SpeedUps {
					if s.Cores == 8 || s.Cores == 16 {
						paired.Record(t, fmt.Sprintf("%s-on%d", c.name, s.Cores), s.SpeedUp)
					}
				}
			}
		})
	}
}

// TestMeasureSpanModel compares the time that the model predicts for two threads with the measured time. It needs two
// idle cores.
func TestMeasureSpanModel(t *testing.T) {
	paired.Only(t)
	memory.UseClock(time.Now)
	for name, newProof := range map[string]func(*testing.T, *device.CPU) wholeProof{
		"state": blockProof, "poseidon2-air": airProof(t, "poseidon2", 15, "poseidon2"),
	} {
		t.Run(name, func(t *testing.T) {
			two := device.NewCPU(2)
			proof := newProof(t, two)
			modelled := func() paired.Times {
				rec, err := proof.record(2)
				check(t, err)
				return paired.Times{name: rec.Whole().Time(2)}
			}
			measured := func() paired.Times {
				start := time.Now()
				check(t, proof.run(two))
				return paired.Times{name: time.Since(start)}
			}
			measured()
			paired.Run(t, modelled, measured)
		})
	}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// blockProof is a production proof of a full state/block-512.
func blockProof(t *testing.T, dev *device.CPU) wholeProof {
	f, err := circuit.ByName("state")
	check(t, err)
	v, err := f.Variant("block-512")
	check(t, err)
	w, err := f.SampleOf(circuit.SampleOptions{Variant: v.Name, Size: v.Capacity, Seed: 1})
	check(t, err)
	profile, hash, err := cli.ProfileAndHash("production", "poseidon2")
	check(t, err)
	vk, pk, err := keycmd.ProvingKey(v, profile, hash, 0, "", dev)
	check(t, err)
	t.Cleanup(pk.Release)
	return familyProof(f.Name, w.Binary(), &family.Keys{VK: vk, PK: pk})
}

// airProof is the proof of 'rpp-node bench --circuit NAME --log-rows N --hash TREE'.
func airProof(t *testing.T, name string, logRows int, tree string) func(*testing.T, *device.CPU) wholeProof {
	b, err := circuit.BenchmarkByName(name)
	check(t, err)
	profile, hash, err := cli.ProfileAndHash("bench", tree)
	check(t, err)
	return func(t *testing.T, dev *device.CPU) wholeProof {
		s, err := system.New(new(b.Build(field.KoalaBear)), field.ExtOf(field.KoalaBear, profile.Degree), hash, key.Params(profile), nil)
		check(t, err)
		return benchmarkProof(b, stark.NewKey(s, dev), b.LogHeights(logRows), engine.Options{Plan: shard.DefaultPlan()})
	}
}
