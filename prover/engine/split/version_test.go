package split

import (
	"bytes"
	"errors"
	"flag"
	"io"
	"math/rand/v2"
	"os"
	"strings"
	"testing"

	"rpp-node/prover/definition/interop"
	"rpp-node/prover/engine/device"
	"rpp-node/prover/engine/mask"
	"rpp-node/prover/engine/shard"
	"rpp-node/prover/engine/stark"
	"rpp-node/prover/field"
	"rpp-node/prover/merkle"
	"rpp-node/prover/system/codec"
	"rpp-node/prover/usercircuit/shapetest"
)

var update = flag.Bool("update", false, "write the golden files")

// recorded is a stream whose other end is a golden file.
type recorded struct {
	io.Reader
	written bytes.Buffer
	closed  bool
}

func replay(t *testing.T, name string) *recorded {
	return &recorded{Reader: bytes.NewReader(golden(t, name))}
}

func golden(t *testing.T, name string) []byte {
	b, err := os.ReadFile("testdata/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func (r *recorded) Write(b []byte) (int, error) { return r.written.Write(b) }

func (r *recorded) Close() error {
	r.closed = true
	return nil
}

// Two versions meet only if a worker has started a device of a newly installed release before its own restart.
func TestHelperRefusesVersion6(t *testing.T) {
	old := replay(t, "conductor_v6.bin")
	_, err := new(ParticipantState).Accept(&Link{Stream: old}, 16, nil)
	if !errors.Is(err, ErrFrame) || !strings.Contains(err.Error(), "another release") || !old.closed || old.written.Len() > 0 {
		t.Errorf("the helper has written %d bytes, and closed=%t: %v", old.written.Len(), old.closed, err)
	}
}

func TestCoordinatorProvesWithoutAHelperThatRefusesItsVersion(t *testing.T) {
	v, plan := load(t, "range_kk_d5_small", "range"), shard.Plan{LogShards: 1, Even: true}
	old := &Link{Stream: &recorded{Reader: bytes.NewReader(nil)}} // Such a helper closes its stream without an answer.
	c := Invite([]*Link{old}, nil, nil, &Invitation{Plan: plan}, nil)
	defer c.Dismiss()
	s, own := v.newState(plan)
	defer own.Release()
	c.AssignShards(s, nil)
	got, err := c.Prove(v.key, &stark.Witness{Traces: v.in.Traces, Publics: v.in.Publics}, stark.Options{Device: device.NewCPU(1), Plan: plan})
	if err != nil || !bytes.Equal(got, v.proof) || !errors.Is(old.Err, io.EOF) {
		t.Errorf("the proof differs (%v), or the helper's link has not failed (%v)", err, old.Err)
	}
}

// hidingVector has a tall table and a table that lies in a crown of 2^7 nodes.
func hidingVector(t *testing.T) *vector {
	table := shapetest.Table{LogRows: 5, Free: 1, Derived: 1, Terms: 1, Degree: 2}
	d := shapetest.Design{Ext: field.KoalaBear4, Hash: merkle.Keccak, LogBlowup: 1, LogArity: 3, Queries: 1, Hides: true, Tables: []shapetest.Table{table, table}}
	d.Tables[0].LogRows++
	s, st := d.System(t), d.Statement()
	in := &interop.Instance{LogHeights: st.LogHeights, Publics: st.Publics, Traces: d.Traces(rand.New(rand.NewPCG(1, 2)))}
	v := &vector{key: stark.NewKey(s, device.NewCPU(1)), in: in, masks: mask.New(s.Ext.Base, &[mask.SeedBytes]byte{7}, nil, nil, in.Traces)}
	proof, err := stark.ProveOf[field.E](v.key, &stark.Witness{Traces: in.Traces, Publics: in.Publics, Masks: v.masks}, stark.Options{})
	if err != nil {
		t.Fatal(err)
	}
	v.proof = codec.EncodeOf(s.Codec(), nil, proof)
	return v
}

func TestGolden(t *testing.T) {
	h := &helper{}
	if ran := hidingVector(t).prove(t, shard.Plan{LogShards: 1, LogCrown: 7, Even: true}, h); ran[shard.Confirm] != 4 {
		t.Errorf("the proof has %d Confirm steps, want one for the streams and one for each of three commitments", ran[shard.Confirm])
	}
	for name, tap := range map[string]tap{"conductor_v7.bin": h.down, "helper_v7.bin": h.up} {
		got := bytes.Join(tap.frames, nil)
		if *update {
			if err := os.WriteFile("testdata/"+name, got, 0o644); err != nil {
				t.Fatal(err)
			}
		}
		if !bytes.Equal(got, golden(t, name)) {
			t.Errorf("%s differs", name)
		}
	}
}
