package verify

import (
	"context"
	"errors"
	"strings"
	"testing"

	"rpp-node/cluster/state/fsm"
	"rpp-node/prover/air"
	"rpp-node/prover/definition"
	"rpp-node/prover/field"
	"rpp-node/prover/lookup"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system"
	"rpp-node/prover/system/fri"
	"rpp-node/prover/usercircuit"
	"rpp-node/prover/usercircuit/custom"
)

// storedBodies decodes definitions as a voter does, and counts the reads.
type storedBodies struct {
	bodies map[fsm.Digest][]byte
	reads  int
}

func (s *storedBodies) System(_ context.Context, fingerprint fsm.Digest) (custom.Circuit, error) {
	s.reads++
	body, ok := s.bodies[fingerprint]
	if !ok {
		return nil, errors.New("no voter has the definition")
	}
	return usercircuit.Registered(body)
}

// recordedJob returns a job for which a leader has recorded 123 bits, and its definition. The circuit has a local
// lookup of one column in the given number of columns.
func recordedJob(t *testing.T, entryWidth int) (*fsm.Job, []byte) {
	t.Helper()
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	b := air.NewBuilder(field.KoalaBear, "t", 3, 0)
	b.Local(air.LocalTuple{Fields: []air.Expr{b.Main(0)}, Count: b.Const(1), Weight: 1},
		air.LocalTuple{Fields: []air.Expr{b.Main(1), b.Main(2)}[:entryWidth], Count: b.Const(1).Neg()})
	c := lookup.Pack(&air.Circuit{Field: b.Field(), Tables: []air.Table{b.Table()}}, []lookup.Rules{{}})
	params := fri.Params{LogBlowup: 3, MaxLogArity: 1, NumQueries: 120}
	s, err := system.OpenCustom(c, field.KoalaBear5, merkle.Keccak, params, system.DefaultProtocol(merkle.Keccak, params))
	check(err)
	body := definition.EncodeBody(s)
	circuit, err := usercircuit.Registered(body)
	check(err)
	statement, err := circuit.ZeroStatement([]int{3})
	check(err)
	sp, _, err := circuit.PrepareStored("acme", statement.Encode(), [32]byte{1})
	check(err)
	return &fsm.Job{
		Statement: fsm.Statement{Spec: sp.Encode(), VariantID: fsm.VariantID{Family: sp.Family}, Fingerprint: sp.Fingerprint},
		Demand:    fsm.Demand{ProvenBits: 123, ConjecturedBits: 123},
	}, body
}

func TestRecordedBitsOfAnUnsoundCircuitAreNotReported(t *testing.T) {
	sound, soundBody := recordedJob(t, 1)
	unsound, unsoundBody := recordedJob(t, 2)
	stored := &storedBodies{bodies: map[fsm.Digest][]byte{unsound.Fingerprint: unsoundBody}}
	catalog := &Catalog{Systems: stored}
	if got := catalog.Of(sound).Security(t.Context()); got != (Security{0, 123, unreadableWarning}) {
		t.Errorf("without the definition: %+v", got)
	}
	stored.bodies[sound.Fingerprint], stored.reads = soundBody, 0
	for range 3 {
		if got := catalog.Of(sound).Security(t.Context()); got != (Security{123, 123, ""}) {
			t.Errorf("the sound circuit: %+v", got)
		}
		if got := catalog.Of(unsound).Security(t.Context()); got.Proven != 0 || !strings.Contains(got.Warning, "unsound-lookup") {
			t.Errorf("the unsound circuit: %+v", got)
		}
	}
	if stored.reads != 2 || unsound.ProvenBits != 123 {
		t.Errorf("two definitions were read %d times, and the record has %g bits", stored.reads, unsound.ProvenBits)
	}
}
