package registered

import (
	"bytes"
	"errors"
	"strings"
	"testing"

	"rpp-node/prover/air"
	"rpp-node/prover/definition/container"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system/soundness"
	"rpp-node/prover/system/weakness"
)

// claim accepts that the scene's definition does not fix its periodic column.
func (sc *scene) claim(floor float64) (*Claim, error) {
	s := sc.system()
	s.Accepted = weakness.Of(weakness.UnboundPeriodic)
	return NewClaim(s, &sc.statement, floor)
}

func (sc *scene) verify(proof []byte) error {
	_, err := must(sc.claim(0)).Verify(proof, ClaimOptions{Device: device.NewCPU(1)})
	return err
}

func TestClaimAcceptsOnlyAProofOfItsOwnCircuitAndStatement(t *testing.T) {
	file := must(newScene(4).blobs().accept(t).whole()).File
	for _, proof := range [][]byte{file.Encode(), file.Proof} {
		if err := newScene(4).verify(proof); err != nil {
			t.Fatal(err)
		}
	}
	for name, c := range map[string]struct {
		change func(*scene, *container.File)
		says   string // in the mismatch
	}{
		"other preprocessed values":           {func(sc *scene, _ *container.File) { sc.tables[0].Prep[3]++ }, "is circuit"},
		"another periodic column":             {func(sc *scene, _ *container.File) { sc.statement.Periodic[0][0][1]++ }, "periodic columns differ"},
		"another hash in the label":           {func(_ *scene, f *container.File) { f.Hash = "keccak" }, "is circuit"},
		"another field in the label":          {func(_ *scene, f *container.File) { f.Field = "babybear" }, "is circuit"},
		"a malformed proof with another hash": {func(_ *scene, f *container.File) { f.Hash, f.Proof = "keccak", f.Proof[:9] }, "is another circuit"},
	} {
		sc, f := newScene(4), must(container.Decode(bytes.Clone(file.Encode())))
		c.change(sc, f)
		err := sc.verify(f.Encode())
		if mismatch, ok := errors.AsType[*MismatchError](err); !ok || mismatch.BuiltIn || !strings.Contains(err.Error(), c.says) {
			t.Errorf("%s: %v, want a mismatch with %q", name, err, c.says)
		}
		if f.Hash == file.Hash && f.Field == file.Field && sc.verify(f.Proof) == nil {
			t.Errorf("%s: the bare proof is accepted", name)
		}
	}
}

func TestClaimBelowItsFloorIsRefused(t *testing.T) {
	sc := newScene(4)
	_, err := sc.claim(100)
	if _, ok := errors.AsType[*soundness.BelowFloorError](err); !ok {
		t.Errorf("20 queries reach a floor of 100 bits: %v", err)
	}
}

// A tenant must not get around a limit by dividing its circuit into tables or kinds of columns.
func TestLimitsCountAllTablesTogether(t *testing.T) {
	for name, table := range map[string]func(more int) air.Table{
		"nodes":                func(more int) air.Table { return air.Table{Nodes: make([]air.Node, MaxNodes/2+more)} },
		"constraints":          func(more int) air.Table { return air.Table{Constraints: make([]air.NodeID, MaxConstraints/2+more)} },
		"lookups":              func(more int) air.Table { return air.Table{Lookups: make([]air.Lookup, MaxLookups/2+more)} },
		"main columns":         func(more int) air.Table { return air.Table{Width: MaxColumns/2 + more} },
		"preprocessed columns": func(more int) air.Table { return air.Table{Width: MaxColumns / 2, PrepWidth: more} },
		"periodic columns":     func(more int) air.Table { return air.Table{Width: MaxColumns / 2, Periodic: more} },
	} {
		for more, want := range []error{nil, ErrLimit} {
			if err := checkTables(&air.Circuit{Field: field.KoalaBear, Tables: []air.Table{table(more), table(0)}}); !errors.Is(err, want) {
				t.Errorf("%s, %d beyond the limit: %v", name, more, err)
			}
		}
	}
}

func TestSchemeAtItsLimitsIsAccepted(t *testing.T) {
	for _, rounds := range [][2]int{{MinFullRounds, MinPartialRounds}, {MaxFullRounds, MaxPartialRounds}} {
		sc := newScene(2)
		withRounds(rounds[0], rounds[1])(sc)
		sc.fri.NumQueries, sc.fri.MaxLogArity, sc.fri.QueryPoWBits = MaxQueries, MaxLogArity, MaxPoWBits
		s := sc.system()
		s.PrepCap = make([]merkle.Digest, 1)
		if err := Check(s); err != nil {
			t.Errorf("%d rounds: %v", rounds, err)
		}
	}
}
