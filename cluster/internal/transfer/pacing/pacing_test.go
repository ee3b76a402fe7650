package pacing

import (
	"bytes"
	"io"
	"math"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/share"
)

// wire is one direction of a link with a fixed rate and an unlimited buffer, the worst case
// for a heartbeat.
type wire[M proto.Message] struct {
	rate   float64 // bytes a second
	queue  chan M
	closed chan struct{}
	count  int // of messages sent
}

type pipe[Out, In proto.Message] struct {
	out *wire[Out]
	in  *wire[In]
}

func (p pipe[Out, In]) Send(m Out) error {
	p.out.count++
	p.out.queue <- proto.CloneOf(m)
	return nil
}

func (p pipe[Out, In]) Receive() (m In, err error) {
	select {
	case m = <-p.in.queue:
		time.Sleep(time.Duration(float64(proto.Size(m)) / p.in.rate * float64(time.Second)))
		return m, nil
	case <-p.in.closed:
		return m, io.EOF
	}
}

const lease = 10 * time.Second

var (
	fence = &internalv1.Fence{Term: 1, Sequence: 7}
	big   = bytes.Repeat([]byte("0123456789"), 100_000)
)

func hello() up {
	return &internalv1.WorkerMessage{Of: &internalv1.WorkerMessage_Hello{Hello: &internalv1.Hello{}}}
}

func welcome() down {
	return &internalv1.LeaderMessage{Of: &internalv1.LeaderMessage_Welcome{Welcome: &internalv1.Welcome{LeaseMs: lease.Milliseconds()}}}
}

func report() up {
	return &internalv1.WorkerMessage{Of: &internalv1.WorkerMessage_Report{Report: &internalv1.PartReport{Device: "w/0", Fence: fence, ProofFile: big}}}
}

func grant() down {
	return &internalv1.LeaderMessage{Of: &internalv1.LeaderMessage_Grant{Grant: &internalv1.Grant{Device: "w/0", Fence: fence, Witness: big}}}
}

func pipes(rate float64) (pipe[up, down], pipe[down, up]) {
	closed := make(chan struct{})
	u, d := &wire[up]{rate: rate, queue: make(chan up, 1024), closed: closed}, &wire[down]{rate: rate, queue: make(chan down, 1024), closed: closed}
	return pipe[up, down]{u, d}, pipe[down, up]{d, u}
}

// session has exchanged Hello and Welcome. What each end receives later arrives in a channel.
type session struct {
	worker  *WorkerEnd
	leader  *LeaderEnd
	uplink  *wire[up]
	atLead  chan up
	atWork  chan down
	readers sync.WaitGroup
}

func open(t *testing.T, rate float64) *session { return openWithin(t, rate, budgetFor(1)) }

// budgetFor returns a budget that holds so many large messages.
func budgetFor(count int) *share.Budget {
	return &share.Budget{Size: int64(count*len(big) + len(big)/2)}
}

func openWithin(t *testing.T, rate float64, budget *share.Budget) *session {
	a, b := pipes(rate)
	s := &session{
		worker: NewWorkerEnd(a, func() error { close(a.in.closed); return nil }, time.Now), leader: NewLeaderEnd(b, 2*len(big), budget, time.Now),
		uplink: a.out, atLead: make(chan up, 1024), atWork: make(chan down, 1024),
	}
	s.readers.Go(func() { forward(s.leader.Receive, s.atLead) })
	s.readers.Go(func() { forward(s.worker.Receive, s.atWork) })
	t.Cleanup(func() { s.worker.Close(); s.leader.Close(); s.readers.Wait() })
	s.worker.Send(hello())
	<-s.atLead
	s.leader.Send(welcome())
	<-s.atWork
	return s
}

func forward[M any](receive func() (M, error), to chan<- M) {
	for m, err := receive(); err == nil; m, err = receive() {
		to <- m
	}
}

// At 256 kbit/s each message takes three leases. Until it has arrived, every heartbeat must
// list its fence and be answered well within a lease.
func TestSlowLinkKeepsTheLease(t *testing.T) {
	for _, direction := range []string{"upload", "download"} {
		synctest.Test(t, func(t *testing.T) {
			s := open(t, 32_000)
			if direction == "upload" {
				s.worker.Send(report())
			} else {
				s.leader.Send(grant())
			}
			var arrived []byte
			for beats := 0; arrived == nil; beats++ {
				began := time.Now()
				s.worker.Send(&internalv1.WorkerMessage{Of: &internalv1.WorkerMessage_Heartbeat{
					Heartbeat: &internalv1.Heartbeat{Devices: []*internalv1.DeviceState{{Name: "w/0"}}},
				}})
				m := <-s.atLead
				if r := m.GetReport(); r != nil {
					arrived = r.ProofFile
					break
				}
				if w := m.GetHeartbeat().Devices[0].Waiting; len(w) != 1 || !proto.Equal(w[0], fence) {
					t.Fatalf("%s: heartbeat %d lists %v", direction, beats, w)
				}
				s.leader.Send(&internalv1.LeaderMessage{Of: &internalv1.LeaderMessage_Renewal{Renewal: &internalv1.Renewal{}}})
				arrived = (<-s.atWork).GetGrant().GetWitness()
				if took := time.Since(began); took > lease/4 {
					t.Fatalf("%s: heartbeat %d was answered after %s", direction, beats, took)
				}
				time.Sleep(lease / 10)
			}
			if !bytes.Equal(arrived, big) {
				t.Errorf("%s: the message has changed", direction)
			}
		})
	}
}

func TestRevocationFollowsItsGrant(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := open(t, 32_000)
		s.leader.Send(grant())
		s.leader.Send(&internalv1.LeaderMessage{Of: &internalv1.LeaderMessage_Revoke{Revoke: &internalv1.Revoke{Fence: fence}}})
		if (<-s.atWork).GetGrant() == nil || (<-s.atWork).GetRevoke() == nil {
			t.Error("the order has changed")
		}
	})
}

func TestFastLinkSendsWholeMessages(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := open(t, 1e9)
		s.worker.Send(report())
		<-s.atLead
		time.Sleep(memory / 10)
		before := s.uplink.count
		s.worker.Send(report())
		if <-s.atLead; s.uplink.count != before+1 {
			t.Errorf("the second report took %d messages", s.uplink.count-before)
		}
	})
}

func TestInvalidFragments(t *testing.T) {
	for name, c := range map[string]struct {
		fragments []*internalv1.Fragment
		want      fault.Code
	}{
		"too large":       {[]*internalv1.Fragment{{Data: []byte{1}, Remaining: 100}}, fault.CodeTooBig},
		"an overflow":     {[]*internalv1.Fragment{{Data: []byte{1}, Remaining: math.MaxUint64}}, fault.CodeTooBig},
		"empty":           {[]*internalv1.Fragment{{Remaining: 5}}, fault.CodeField},
		"a changing size": {[]*internalv1.Fragment{{Data: []byte{1}, Remaining: 5}, {Data: []byte{1}, Remaining: 5}}, fault.CodeField},
		"no message":      {[]*internalv1.Fragment{{Data: []byte{0xff}}}, fault.CodeField},
	} {
		worker, b := pipes(1e9)
		l := NewLeaderEnd(b, 100, budgetFor(1), time.Now)
		for _, f := range c.fragments {
			worker.Send(&internalv1.WorkerMessage{Of: &internalv1.WorkerMessage_Fragment{Fragment: f}})
		}
		if _, err := l.Receive(); !fault.Is(err, c.want) {
			t.Errorf("%s: %v, want %s", name, err, c.want)
		}
		l.Close()
	}
}

func TestProofsWaitForTheLeadersMemory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		budget := budgetFor(1)
		taken := budget.Try(share.Privileged, int64(len(big)))
		sessions := []*session{openWithin(t, 1e9, budget), openWithin(t, 1e9, budget), openWithin(t, 1e9, budget)}
		for _, s := range sessions {
			s.worker.Send(report())
		}
		time.Sleep(time.Hour)
		for _, s := range sessions {
			s.worker.Send(&internalv1.WorkerMessage{Of: &internalv1.WorkerMessage_Heartbeat{
				Heartbeat: &internalv1.Heartbeat{Devices: []*internalv1.DeviceState{{Name: "w/0"}}},
			}})
			if h := (<-s.atLead).GetHeartbeat(); h == nil || len(h.Devices[0].Waiting) != 1 {
				t.Fatalf("while its proof waits, a worker's heartbeat is %v", h)
			}
		}
		began := time.Now()
		taken.Release()
		for _, s := range sessions {
			if !bytes.Equal((<-s.atLead).GetReport().GetProofFile(), big) || time.Since(began) > time.Second {
				t.Errorf("a proof has changed, or has taken %s", time.Since(began))
			}
		}
	})
}

func TestSlowLinkHoldsOtherProofsUpBriefly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		budget := budgetFor(1)
		slow, fast := openWithin(t, 8_000, budget), openWithin(t, 1e9, budget)
		slow.worker.Send(report())
		time.Sleep(3 * time.Second)
		began := time.Now()
		fast.worker.Send(report())
		<-fast.atLead
		if took := time.Since(began); took > claimTime {
			t.Errorf("the proof on the fast link took %s", took)
		}
		if !bytes.Equal((<-slow.atLead).GetReport().GetProofFile(), big) {
			t.Error("the proof on the slow link has changed")
		}
	})
}

func TestGrantLeavesItsWitnessOutWithoutMemory(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := open(t, 1e6)
		s.leader.Send(grant())
		s.leader.Send(grant())
		for _, want := range []int{len(big), 0} {
			if g := (<-s.atWork).GetGrant(); g == nil || len(g.Witness) != want {
				t.Errorf("a grant has %d bytes of witness, want %d", len(g.GetWitness()), want)
			}
		}
	})
}
