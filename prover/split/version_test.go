package split

import (
	"bytes"
	"errors"
	"io"
	"os"
	"strings"
	"testing"

	"rpp-node/prover/device"
	"rpp-node/prover/shard"
	"rpp-node/prover/stark"
)

// recorded is a stream whose other end is a golden file.
type recorded struct {
	io.Reader
	written bytes.Buffer
	closed  bool
}

func replay(t *testing.T, name string) *recorded {
	b, err := os.ReadFile("testdata/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return &recorded{Reader: bytes.NewReader(b)}
}

func (r *recorded) Write(b []byte) (int, error) { return r.written.Write(b) }

func (r *recorded) Close() error {
	r.closed = true
	return nil
}

// Two versions meet only if a worker has started a device of a newly installed release before its own restart.
func TestHelperRefusesVersion4(t *testing.T) {
	old := replay(t, "conductor_v4.bin")
	_, err := new(Seat).Accept(&Link{Stream: old}, 16, nil)
	if !errors.Is(err, ErrFrame) || !strings.Contains(err.Error(), "another release") || !old.closed || old.written.Len() > 0 {
		t.Errorf("the helper has written %d bytes, and closed=%t: %v", old.written.Len(), old.closed, err)
	}
}

func TestCoordinatorProvesWithoutAHelperOfVersion4(t *testing.T) {
	v, plan := load(t, "range_kk_d5_small", "range"), shard.Plan{LogShards: 1, Even: true}
	old := &Link{Stream: replay(t, "helper_v4.bin")}
	c := Invite([]*Link{old}, nil, nil, &Invitation{Plan: plan}, nil)
	defer c.Dismiss()
	s, own := v.seat(plan)
	defer own.Release()
	c.AssignShards(s, nil)
	got, err := c.Prove(v.key, &stark.Witness{Traces: v.in.Traces, Publics: v.in.Publics}, stark.Options{Device: device.NewCPU(1), Plan: plan})
	if err != nil || !bytes.Equal(got, v.proof) || !errors.Is(old.Err, ErrFrame) {
		t.Errorf("the proof differs (%v), or the helper's link has not failed (%v)", err, old.Err)
	}
}
