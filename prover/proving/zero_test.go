package proving

import (
	"bytes"
	"errors"
	"reflect"
	"runtime"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/bundle"
	"rpp-node/prover/circuit"
	"rpp-node/prover/circuit/consensus"
	"rpp-node/prover/circuit/ledger"
	"rpp-node/prover/circuit/pruning"
	"rpp-node/prover/circuit/uptime"
	"rpp-node/prover/definition"
	"rpp-node/prover/device"
	"rpp-node/prover/driver"
	"rpp-node/prover/field"
	"rpp-node/prover/internal/required"
	"rpp-node/prover/interop"
	"rpp-node/prover/key"
	"rpp-node/prover/key/derive"
	"rpp-node/prover/lookup"
	"rpp-node/prover/mask"
	"rpp-node/prover/matrix"
	"rpp-node/prover/merkle"
	"rpp-node/prover/spec"
	"rpp-node/prover/stark"
	"rpp-node/prover/system"
	"rpp-node/prover/verifier"
)

func TestZeroOptionsProveAFamily(t *testing.T) {
	f := fix(t)
	p, err := PrepareOn(nil, f.spec.Family, f.witness)
	if err != nil {
		t.Fatal(err)
	}
	pk, err := derive.Proving(f.keys.VK, p.Variant.Circuit(), chain, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer pk.Release()
	vk, decoded, err := derive.Open(derive.Encode(f.keys.VK, pk), chain, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer decoded.Release()
	state := new(Seat)
	defer state.Release()
	for name, o := range map[string]Options{"alone": {}, "split": {Seat: state, Clock: new(Clock)}} {
		made, err := Make(&Keys{VK: vk, PK: decoded}, f.spec, f.witness, o)
		if err != nil || !bytes.Equal(made.File.Encode(), f.file) {
			t.Errorf("%s: the proof differs: %v", name, err)
		}
	}
}

func TestZeroDevicesProveACircuit(t *testing.T) {
	const logRows, width = 7, 4
	c := cubic(t, merkle.Keccak, width, 2, 2)
	st := &verifier.Statement{LogHeights: []int{logRows}, Publics: [][]field.Elem{nil}}
	seed := &[mask.SeedBytes]byte{1}
	traces := func() []matrix.Matrix { return []matrix.Matrix{matrix.GetZero(1<<logRows, width)} }
	want, err := c.ProveWithSeed(st, traces(), seed, stark.Options{Device: onCPU().Device, Plan: onCPU().Plan})
	if err != nil {
		t.Fatal(err)
	}
	job := driver.Job{Key: c.Key, Policy: driver.Tenant, Traces: driver.LentTraces(traces()), Statement: st, Seed: seed}
	for name, dev := range map[string]device.Device{"no device": nil, "nil CPU": (*device.CPU)(nil), "zero CPU": new(device.CPU)} {
		if dev != nil && dev.Workers() != runtime.GOMAXPROCS(0) {
			t.Errorf("%s: %d workers, want one for each core", name, dev.Workers())
		}
		o := stark.Options{Device: dev}
		if got, err := c.ProveWithSeed(st, traces(), seed, o); err != nil || !bytes.Equal(got, want) {
			t.Errorf("%s: the proof of Custom differs: %v", name, err)
		}
		if got, err := job.Prove(o); err != nil || !bytes.Equal(got, want) {
			t.Errorf("%s: the proof of a job differs: %v", name, err)
		}
	}
	if err := c.Diagnose(&verifier.Statement{Publics: st.Publics}, traces(), nil); err != nil {
		t.Errorf("the diagnosis of valid traces without stated heights: %v", err)
	}
}

func TestMissingRulesAreZero(t *testing.T) {
	c := fix(t).keys.PK.Sys.Circuit
	rules := make([]lookup.Rules, len(c.Tables))
	want := lookup.Pack(c, rules)
	for _, few := range [][]lookup.Rules{nil, rules[1:]} {
		if !reflect.DeepEqual(lookup.Pack(c, few), want) {
			t.Errorf("%d rules for %d tables give another layout", len(few), len(rules))
		}
	}
}

func errorOf[T any](_ T, err error) error { return err }

func TestMissingArgumentsAreRefused(t *testing.T) {
	f := fix(t)
	s := f.keys.PK.Sys
	c := cubic(t, merkle.Keccak, 4, 2, 2)
	st := new(verifier.Statement)
	for name, err := range map[string]error{
		"Make, nil keys":          errorOf(Make(nil, f.spec, f.witness, Options{})),
		"Make, zero keys":         errorOf(Make(new(Keys), f.spec, f.witness, Options{})),
		"Make, nil spec":          errorOf(Make(&f.keys, nil, f.witness, Options{})),
		"Help":                    Help(nil, &f.keys, chain, nil),
		"zero Prepared":           errorOf(new(Prepared).Prove(&f.keys, chain, Options{})),
		"zero Order":              errorOf(new(Order).Make(Options{})),
		"Order, zero statement":   errorOf((&Order{Key: c, Spec: f.spec, Statement: st}).Make(Options{})),
		"zero Custom":             errorOf(new(Custom).Prove(st, nil, stark.Options{})),
		"Custom, nil statement":   errorOf(c.ProveChecked(nil, nil, nil, stark.Options{})),
		"Diagnose":                c.Diagnose(nil, nil, nil),
		"NewCustom":               errorOf(NewCustom(new(system.System), nil)),
		"Judge":                   new(Verifier).Judge(nil, f.spec, f.file),
		"Begin":                   errorOf(Begin(nil, chain, nil, 0)),
		"Cost":                    errorOf(new(Predictor).Cost(nil, 1)),
		"zero Job":                errorOf(new(driver.Job).Prove(stark.Options{})),
		"stark, zero key":         errorOf(stark.Prove(new(stark.Key), new(stark.Witness), stark.Options{})),
		"stark, nil witness":      errorOf(stark.Prove(f.keys.PK, nil, stark.Options{Consume: true})),
		"verifier, zero system":   verifier.VerifyBytes(new(system.System), st, nil, 0),
		"verifier, nil statement": verifier.VerifyBytes(s, nil, nil, 0),
		"verifier, nil proof":     verifier.Verify(s, st, nil),
		"system.New":              errorOf(system.New(nil, s.Ext, s.Hash, s.FRI, nil)),
		"DecodeStatement":         errorOf(definition.DecodeStatement(nil, nil)),
		"zero TraceFile":          errorOf(definition.TraceFile{}.Read(s, nil, nil)),
		"EncodeCircuit":           errorOf(interop.EncodeCircuit(nil)),
		"Analyse":                 errorOf(key.Analyse(nil, nil)),
		"derive, zero variant":    errorOf(derive.Verifying(new(circuit.Variant), f.keys.VK.Profile, s.Hash, nil)),
		"derive, zero circuit":    errorOf(derive.Proving(f.keys.VK, new(air.Circuit), chain, nil)),
		"bundle":                  errorOf(bundle.Verify(nil, nil)),
		"consensus":               errorOf(consensus.Statement(consensus.Variant{}, nil)),
		"ledger":                  errorOf(ledger.Variant{Name: "any"}.Statement(nil)),
		"pruning":                 errorOf(pruning.Statement(pruning.Variant{Name: "any"}, nil)),
		"uptime":                  errorOf(uptime.Statement(uptime.Variant{}, nil)),
	} {
		if !errors.Is(err, required.ErrMissing) {
			t.Errorf("%s: %v, want a missing argument", name, err)
		}
	}
	for name, err := range map[string]error{
		"witness":               errorOf(stark.Prove(f.keys.PK, new(stark.Witness), stark.Options{})),
		"trace":                 errorOf(c.ProveWithSeed(&verifier.Statement{LogHeights: []int{6}, Publics: [][]field.Elem{nil}}, []matrix.Matrix{{}}, &[mask.SeedBytes]byte{1}, stark.Options{})),
		"statement to prove":    errorOf(c.ProveWithSeed(st, nil, &[mask.SeedBytes]byte{1}, stark.Options{})),
		"statement to diagnose": c.Diagnose(st, nil, nil),
		"spec":                  errorOf(Make(&f.keys, new(spec.Spec), nil, Options{})),
		"verifying key":         errorOf(derive.Proving(new(key.Verifying), s.Circuit, chain, nil)),
		"consensus witness":     errorOf(consensus.Statement(consensus.Variant{}, new(consensus.Witness))),
		"ledger witness":        errorOf(ledger.Variant{}.Statement(new(ledger.Witness))),
		"pruning witness":       errorOf(pruning.Statement(pruning.Variant{}, new(pruning.Witness))),
		"uptime witness":        errorOf(uptime.Statement(uptime.Variant{}, new(uptime.Witness))),
	} {
		if err == nil {
			t.Errorf("a zero %s is accepted", name)
		}
	}
}
