package family

import (
	"bytes"
	"errors"
	"reflect"
	"testing"

	"rpp-node/prover/circuit/consensus"
	"rpp-node/prover/circuit/derive"
	"rpp-node/prover/circuit/ledger"
	"rpp-node/prover/circuit/uptime"
	"rpp-node/prover/definition"
	"rpp-node/prover/definition/spec"
	"rpp-node/prover/engine"
	"rpp-node/prover/engine/split"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/internal/required"
	"rpp-node/prover/lookup"
	"rpp-node/prover/system"
	"rpp-node/prover/system/verifier"
)

func TestZeroOptionsProveAFamily(t *testing.T) {
	f := small()
	p, err := Prepare(f.spec.Family, f.witness)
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
	state := new(engine.StateHolder)
	defer state.Release()
	for name, o := range map[string]engine.Options{"alone": {}, "split": {Group: &engine.Group{State: state, Clock: new(split.Clock)}}} {
		made, err := Make(&Keys{VK: vk, PK: decoded}, f.spec, f.witness, o)
		if err != nil || !bytes.Equal(made.File.Encode(), f.file) {
			t.Errorf("%s: the proof differs: %v", name, err)
		}
	}
}

func TestMissingRulesAreZero(t *testing.T) {
	c := small().keys.PK.Sys.Circuit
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
	f := small()
	s := f.keys.PK.Sys
	st := new(verifier.Statement)
	for name, err := range map[string]error{
		"verifier, zero system":   verifier.VerifyBytes(new(system.System), st, nil, 0),
		"verifier, nil statement": verifier.VerifyBytes(s, nil, nil, 0),
		"verifier, nil proof":     verifier.Verify(s, st, nil),
		"system.New":              errorOf(system.New(nil, s.Ext, s.Hash, s.FRI, nil)),
		"DecodeStatement":         errorOf(definition.DecodeStatement(nil, nil)),
		"zero TraceFile":          errorOf(definition.TraceFile{}.Read(s, nil, nil)),
		"ledger":                  errorOf(ledger.Variant{Name: "any"}.Statement(nil)),
	} {
		if !errors.Is(err, required.ErrMissing) {
			t.Errorf("%s: %v, want a missing argument", name, err)
		}
	}
	for name, err := range map[string]error{
		"witness":           errorOf(stark.Prove(f.keys.PK, new(stark.Witness), stark.Options{})),
		"spec":              errorOf(Make(&f.keys, new(spec.Spec), nil, engine.Options{})),
		"consensus witness": errorOf(consensus.Statement(consensus.Variant{}, new(consensus.Witness))),
		"ledger witness":    errorOf(ledger.Variant{}.Statement(new(ledger.Witness))),
		"uptime witness":    errorOf(uptime.Statement(uptime.Variant{}, new(uptime.Witness))),
	} {
		if err == nil {
			t.Errorf("a zero %s is accepted", name)
		}
	}
}
