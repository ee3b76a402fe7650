package steps

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/circuittest/small"
	"rpp-node/prover/circuit/derive"
	"rpp-node/prover/circuit/family"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/platform/testenv"
	"rpp-node/prover/system/codec"
	"rpp-node/prover/system/soundness"
)

// sample is a witness with its keys.
type sample struct {
	*family.Prepared
	keys *family.Keys
}

func smallest(t *testing.T, family, profile string, hash merkle.Kind) sample {
	w, err := small.Samples(family)[0].Witness()
	must(t, err)
	return sampleOf(t, family, w, profile, hash)
}

func sampleOf(t *testing.T, name string, witness []byte, profile string, hash merkle.Kind) sample {
	p, err := family.Prepare(name, witness)
	must(t, err)
	parameters, err := soundness.ProfileByName(profile)
	must(t, err)
	k := new(family.Keys)
	k.VK, err = derive.Verifying(p.Variant, parameters, hash, cpu)
	must(t, err)
	k.PK, err = derive.Proving(k.VK, p.Variant.Circuit(), small.Chain, cpu)
	must(t, err)
	t.Cleanup(k.Release)
	return sample{p, k}
}

func (s sample) prove(a shard.Accelerator) (string, error) {
	made, err := s.Prove(s.keys, small.Chain, engine.Options{Device: cpu, Plan: lowCrown, Accelerator: a, KeepMemory: true})
	if err != nil {
		return "", err
	}
	return string(made.File.Proof), nil
}

// alternating gives each shard to the other participant with every step.
type alternating [2]shard.Participant

func (a *alternating) RunStep(s *shard.Step) ([]shard.Result, error) {
	a[0], a[1] = a[1], a[0]
	return shard.LocalOf(a[:]...).RunStep(s)
}

func (s sample) alternate(t *testing.T, d *Device) string {
	traces, publics, err := s.Witness.Traces()
	must(t, err)
	o := stark.Options{Device: cpu, Plan: lowCrown, Accelerator: d}
	o.Plan.LogShards = 1
	o.Runner = func(j *shard.Job, own shard.Participant) shard.Runner {
		return &alternating{own, shard.NewParticipant(j, traces, cpu, shard.Part{})}
	}
	p, err := stark.Prove(s.keys.PK, &stark.Witness{Traces: traces, Publics: publics}, o)
	must(t, err)
	return string(codec.Format{Ext: s.keys.PK.Sys.Ext, Hash: s.keys.VK.Hash}.Encode(nil, p))
}

var mutants = []mutant{
	{nil, "move_32", "= AT(from, source, c)", "= AT(from, source ^ (r == 77 && c == 36), c)"},
	{nil, "ntt_koalabear", "mul(looseSub(x, y), t)", "mul(x - y, t)"},
	{nil, "tables_koalabear", "column = COLUMN * width", "column = 0"},
	{nil, "poseidon2_koalabear", "storeDigest(tree, items + r, s)", "s[7] ^= r == 200, storeDigest(tree, items + r, s)"},
	{nil, "keccak_koalabear", "c - i % LANE < width", "0"},
	{nil, "air_koalabear5", "onLast[n] = mul(both, notFirst)", "onLast[n] = both"},
	{nil, "air_koalabear5", "far[k * items] = PACKED(last)", "far[k * items] = (uint4)(last[0])"},
	{nil, "fri_koalabear5", "2 * ((start >> level) + i)", "2 * i"},
}

func TestGPUGate(t *testing.T) {
	d := open(t)
	// The stand-in is slow at Poseidon2, and most of all at grinding.
	brief := d.Model == standInModel && !testenv.FullSize(t)
	seeds, profile := 300/min(testenv.Scale(t), 10), "production"
	if brief {
		seeds, profile = 6, "fast"
	}
	fuzz(t, d, seeds)
	digests := 0
	for _, f := range circuit.Families() {
		for _, hash := range hashes {
			if brief && (hash == merkle.Poseidon2) != (f.Name == "pruning") {
				continue
			}
			s, proofs := smallest(t, f.Name, profile, hash), map[string]bool{}
			if !brief || hash == merkle.Poseidon2 {
				proofs[s.alternate(t, d)] = true
			}
			for _, a := range []shard.Accelerator{nil, d} {
				p, err := s.prove(a)
				must(t, err)
				proofs[p] = true
			}
			digests = max(digests, len(proofs))
		}
	}
	must(t, d.Check(field.KoalaBear))
	planted, caught := mutants, 0
	if strings.HasPrefix(d.Name, "cuda") { // it compiles no text
		planted = nil
	}
	for _, m := range planted {
		d := open(t)
		m.Driver = d.Driver
		d.Driver = m
		if err := d.Check(field.KoalaBear); errors.Is(err, shard.ErrWrong) {
			caught++
		} else {
			t.Errorf("mutant of %s: %v", m.program, err)
		}
	}
	u := d.Usage()
	fmt.Printf("gpu tasks=%d fallbacks=%d mutants=%d/%d digests=%d\n", u.Tasks, u.Fallbacks, caught, len(planted), digests)
	if u.Tasks == 0 || u.Fallbacks > 0 || digests != 1 {
		t.Errorf("%+v", u)
	}
}
