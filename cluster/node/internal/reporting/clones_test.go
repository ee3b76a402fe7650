package reporting

import (
	"crypto/rand"
	"testing"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
)

var epoch = time.UnixMilli(1_700_000_000_000)

// process is one run of a node.
type process struct {
	instance Instance
	claim    claim
	isOld    bool // it runs 0.9.0
	isDead   bool // it reads no response
}

func newProcess(t *testing.T, after time.Duration) *process {
	i, err := NewInstance(epoch.Add(after), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	return &process{instance: i}
}

// report delivers a report of the process to a leader.
func (p *process) report(leader *Clones, after time.Duration) (sure, refused bool) {
	req := &internalv1.ReportRequest{}
	p.claim.describe(p.instance, req)
	if p.isOld {
		req.LaterInstance = nil
	}
	later, sure, err := leader.Observe(fsm.NodeID{1}, Instance(req.Instance), req.LaterInstance, epoch.Add(after))
	if err == nil && !p.isDead {
		p.claim.accepted(&internalv1.ReportResponse{LaterInstance: later[:]})
	}
	return sure, fault.Is(err, fault.CodeTwin)
}

func TestAddressOfARestartedNodeIsSureOnceItsPredecessorIsSilent(t *testing.T) {
	first, second, third := newProcess(t, 0), newProcess(t, time.Second), newProcess(t, 2*time.Second)
	var leader Clones
	for _, s := range []struct {
		p       *process
		seconds time.Duration
		sure    bool
	}{{first, 0, true}, {first, 2, true}, {second, 3, false}, {second, 5, false}, {second, 7, true}, {third, 60, true}} {
		if sure, refused := s.p.report(&leader, s.seconds*time.Second); refused || sure != s.sure {
			t.Errorf("after %d s: sure %t, refused %t, want sure %t", s.seconds, sure, refused, s.sure)
		}
	}
}

func TestLateReportsOfADeadProcessStopNobody(t *testing.T) {
	for name, c := range map[string]struct {
		isOld   bool
		restart time.Duration
		late    int
	}{
		"this release":         {false, time.Minute, 100},
		"a clock was set back": {false, -time.Minute, 100},
		"0.9.0":                {true, time.Minute, returnsMax - 1},
	} {
		dead, successor := newProcess(t, 0), newProcess(t, c.restart)
		var leader Clones
		dead.isOld, successor.isOld = c.isOld, c.isOld
		dead.report(&leader, 0)
		dead.isDead = true
		successor.report(&leader, 0)
		for i := range c.late {
			at := time.Duration(i) * Interval
			dead.report(&leader, at)
			dead.report(&leader, at) // One connection may have several reports.
			if _, refused := successor.report(&leader, at); refused {
				t.Errorf("%s: the only process is refused after %d late reports", name, i+1)
			}
		}
	}
}

func TestOnlyTheEarliestOfSeveralClonesRemains(t *testing.T) {
	for _, isOld := range []bool{false, true} {
		for _, order := range [][]int{{0, 1}, {1, 0}, {0, 1, 2}, {2, 1, 0}, {1, 0, 2}} {
			clones := []*process{newProcess(t, 0), newProcess(t, time.Second), newProcess(t, 2*time.Second)}
			var leader Clones
			refused := map[int]bool{}
			for round := range 3 * returnsMax {
				for _, i := range order {
					clones[i].isOld = isOld
					_, refused[i] = clones[i].report(&leader, time.Duration(round)*Interval)
				}
			}
			for _, i := range order {
				if refused[i] != (i > 0) {
					t.Errorf("0.9.0 %t, order %v: process %d is refused: %t", isOld, order, i, refused[i])
				}
			}
		}
	}
}

func TestRefusalWithoutProofStopsANodeOnlyIfItRecurs(t *testing.T) {
	p := newProcess(t, 0)
	p.claim.accepted(&internalv1.ReportResponse{})
	used, now := map[Instance]bool{}, epoch
	refuse := func(after time.Duration) bool {
		req := &internalv1.ReportRequest{}
		p.claim.describe(p.instance, req)
		id := Instance(req.Instance)
		if used[id] || id.original() != p.instance {
			t.Errorf("the run %x reports as %x, which was refused before: %t", p.instance, id, used[id])
		}
		used[id] = true
		now = now.Add(after)
		return p.claim.refused(now)
	}
	for range 2 * refusalsMax {
		if refuse(time.Hour) {
			t.Error("a single refusal stops the node")
		}
	}
	for i := 2; i <= refusalsMax; i++ {
		if stops := refuse(2 * Interval); stops != (i == refusalsMax) {
			t.Errorf("refusal %d stops the node: %t", i, stops)
		}
	}
}
