package majority

import (
	"io"
	"math/bits"
	"testing"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
)

// Three of five decide, once, whichever way.
func TestSubmitWaitsForAQuorum(t *testing.T) {
	for failing := range uint(1 << 5) {
		s, want := NewSubmit(5), Propose
		if s.Admitted(nil); bits.OnesCount(failing) >= 3 {
			want = Forget
		}
		var said [2]int
		for voter := range 5 {
			answer := failing >> voter & 1
			said[answer]++
			if got := s.Stored([]error{nil, io.EOF}[answer]); said[answer] == 3 && got != want || said[answer] != 3 && got != Wait {
				t.Errorf("failing %05b, after voter %d: %d", failing, voter, got)
			}
		}
	}
}

func TestRefusedSubmitStoresNothing(t *testing.T) {
	if NewSubmit(1).Admitted(nil) != Store || NewSubmit(1).Admitted(io.EOF) != Answer {
		t.Error("only an admitted job is stored")
	}
}

func TestSubmitNamesAFullDisk(t *testing.T) {
	for cause, want := range map[error]fault.Code{io.EOF: fault.CodeNoQuorum, fault.New(fault.CodeDiskFull, "full"): fault.CodeDiskFull} {
		s := NewSubmit(1)
		s.Admitted(nil)
		s.Stored(cause)
		if _, err := s.Outcome(); fault.Of(err).Code != want {
			t.Errorf("%v, want %s", err, want)
		}
	}
}

func TestOnlyALiveJobKeepsItsPlace(t *testing.T) {
	job := func(state fsm.JobState) *fsm.Result { return &fsm.Result{Job: &fsm.Job{State: state}} }
	s := NewSubmit(1)
	if s.Proposed(job(fsm.Accepted), nil) != Answer || s.Proposed(job(fsm.Released), nil) != Forget || s.Proposed(nil, io.EOF) != Forget {
		t.Error("a place is kept without a live job, or given back with one")
	}
}

func TestAttachedSubmitStoresNothing(t *testing.T) {
	if NewAttachedSubmit().Admitted(nil) != Propose || NewAttachedSubmit().Admitted(io.EOF) != Answer {
		t.Error("an attached job is proposed exactly if it is admitted")
	}
}
