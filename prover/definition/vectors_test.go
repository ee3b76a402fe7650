package definition_test

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/derive"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/internal/vectors"
	"rpp-node/prover/lookup"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system"
	"rpp-node/prover/system/soundness"
	"rpp-node/prover/system/verifier"
)

// reproduce verifies Plonky3's proof of a vector, and makes the same bytes from the three files:
// whole, in shards among three participants, and frugally.
func reproduce(t *testing.T, v vector) {
	f, want := v.files(t), v.proof(t)
	if err := f.verify(t, want); err != nil {
		t.Fatalf("Plonky3's proof: %v", err)
	}
	c, _ := f.open(t)
	for i, chunks := range v.Chunks {
		if l := c.Sys.Layout.Tables[i]; 1<<l.LogChunks != chunks || len(l.Columns) != v.Columns[i] {
			t.Errorf("table %d has %d chunks and %d lookup columns, want %d and %d", i, 1<<l.LogChunks, len(l.Columns), chunks, v.Columns[i])
		}
	}
	ways := map[string]stark.Options{"whole": whole()}
	if c.Sys.FRI.QueryPoWBits <= 16 {
		ways["in shards"] = stark.Options{Device: device.NewCPU(1), Plan: shard.Plan{LogShards: 2}, Participants: 3}
		ways["frugally"] = stark.Options{Device: device.NewCPU(1), Frugal: true}
		ways["with shared grinding"] = stark.Options{
			Device: device.NewCPU(1), Plan: shard.Plan{LogShards: 1},
			Runner: func(_ *shard.Job, own shard.Participant) shard.Runner { return shard.LocalOf(own) },
		}
	} else {
		testenv.FullOnly(t, "the vector grinds 20 bits")
	}
	for way, o := range ways {
		if got, err := f.prove(t, o); err != nil || !bytes.Equal(got, want) {
			t.Errorf("proved %s: %d bytes that differ from Plonky3's %d (%v)", way, len(got), len(want), err)
		}
	}
}

func TestFormat08Vectors(t *testing.T) {
	list := format08(t)
	if len(list) != 85 {
		t.Fatalf("%d vectors, want 85", len(list))
	}
	for _, v := range list {
		t.Run(v.Name, func(t *testing.T) { reproduce(t, v) })
	}
}

// The vectors of format 0.7 include one with more quotient chunks than the blow-up, which only a
// user's circuit may have.
func TestFormat07Vectors(t *testing.T) {
	for _, v := range index(t, "batch2", system.Format07) {
		if strings.HasSuffix(v.Name, "_small") || strings.HasSuffix(v.Name, "_seeded") {
			t.Run(v.Name, func(t *testing.T) { reproduce(t, v) })
		}
	}
}

func TestFormat08Negatives(t *testing.T) {
	var list []struct {
		Kind, Base, Refused      string
		Circuit, Instance, Proof string
		Offset                   int
		Xor                      byte
	}
	vectors.JSON(t, "format08/negative/negative.json", &list)
	if len(list) != 214 {
		t.Fatalf("%d negative vectors, want 214", len(list))
	}
	// These refusals of Plonky3 have exactly one counterpart.
	codes := map[string]verifier.Code{
		"PowWitness": "V036-proof-of-work", "OodEvaluationMismatch": "V051-constraints", "TerminalSumNonZero": "V052-balance",
	}
	bases := map[string]files{}
	for i, v := range list {
		var err error
		if v.Kind == "flip" {
			base := named(t, v.Base)
			if _, ok := bases[v.Base]; !ok {
				bases[v.Base] = base.files(t)
			}
			proof := slices.Clone(base.proof(t))
			proof[v.Offset] ^= v.Xor
			err = bases[v.Base].verify(t, proof)
		} else {
			f := loadVector(t, "format08", v.Circuit, v.Instance, system.Format08, system.Batch)
			err = f.verify(t, vectors.Bytes(t, "format08/"+v.Proof))
		}
		rejection, ok := errors.AsType[*verifier.Error](err)
		if !ok {
			t.Errorf("case %d (%s of %s): got %v, but Plonky3 says %s", i, v.Kind, v.Base, err, v.Refused)
			continue
		}
		for message, code := range codes {
			if strings.Contains(v.Refused, message) && rejection.Code != code {
				t.Errorf("case %d (%s of %s): got %v, but Plonky3 says %s", i, v.Kind, v.Base, err, v.Refused)
			}
		}
	}
}

// The circuits and sample traces of the built-in families, proved in format 0.8, give the proofs
// that Plonky3 0.8.0 makes of them.
func TestFamiliesInFormat08(t *testing.T) {
	profile, err := soundness.ProfileByName("production")
	if err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(strings.TrimSpace(string(vectors.Bytes(t, "format08/family-digests.txt"))), "\n")
	if len(lines) != 10 {
		t.Fatalf("%d digests, want 10", len(lines))
	}
	for _, line := range lines {
		want, name, _ := strings.Cut(line, "  ")
		t.Run(name, func(t *testing.T) {
			if !strings.HasPrefix(name, "pruning") {
				testenv.FullOnly(t, "one family is enough for a short run")
			}
			parts := strings.Split(name, "_")
			hash, _ := merkle.KindByName(parts[2])
			if got := fmt.Sprintf("%x", sha256.Sum256(proveSample(t, parts[0], parts[1], profile, hash))); got != want {
				t.Errorf("the proof has digest %s, want %s", got, want)
			}
		})
	}
}

func proveSample(t *testing.T, familyName, variantName string, profile soundness.Profile, hash merkle.Kind) []byte {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	family, err := circuit.ByName(familyName)
	must(err)
	variant, err := family.Variant(variantName)
	must(err)
	size, err := family.SampleSize(variantName)
	must(err)
	witness, err := family.SampleOf(circuit.SampleOptions{Variant: variantName, Size: size, Seed: 1})
	must(err)
	traces, publics, err := witness.Traces()
	must(err)
	vk, err := derive.Verifying(variant, profile, hash, device.NewCPU(2))
	must(err)
	own, err := vk.System(variant.Circuit(), 0)
	must(err)

	protocol := own.Protocol()
	protocol.Format = system.Format08
	rules := slices.Repeat([]lookup.Rules{{HintRaises: true}}, len(traces))
	s, err := system.NewCustom(lookup.Pack(own.Circuit, rules), own.Ext, hash, own.FRI, protocol)
	must(err)
	c, err := engine.NewKey(s, device.NewCPU(2))
	must(err)
	defer c.Release()
	proof, err := engine.ProveUnchecked(c.Key, &stark.Witness{Traces: traces, Publics: publics, Start: seeded(t, s, own.Seed)}, whole())
	must(err)
	return proof
}
