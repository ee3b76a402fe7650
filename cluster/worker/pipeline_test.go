package worker

import (
	"context"
	"fmt"
	"io"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/workerstate"
)

const traces = internalv1.Cargo_CARGO_TRACES

// scripted is the other end of a stream. It sends its pieces, and then stays silent until it is closed.
type scripted struct {
	pieces chan *internalv1.Piece
	closed chan struct{}
	once   sync.Once
	delay  time.Duration // of each Receive
	asked  func(first *internalv1.Piece) []*internalv1.Piece
}

func newScripted(asked func(*internalv1.Piece) []*internalv1.Piece, pieces ...*internalv1.Piece) *scripted {
	s := &scripted{pieces: make(chan *internalv1.Piece, 32), closed: make(chan struct{}), asked: asked}
	for _, m := range pieces {
		s.pieces <- m
	}
	return s
}

func (s *scripted) Send(m *internalv1.Piece) error {
	for _, answer := range s.asked(m) {
		s.pieces <- answer
	}
	return nil
}

func (s *scripted) Receive([]byte) (*internalv1.Piece, error) {
	time.Sleep(s.delay)
	select {
	case m := <-s.pieces:
		return m, nil
	case <-s.closed:
		return nil, io.EOF
	}
}

func (s *scripted) Close() { s.once.Do(func() { close(s.closed) }) }

// earlierPeers answer a request for the traces with the pieces for their device's name.
type earlierPeers struct {
	answers     map[string][]*internalv1.Piece
	unreachable bool
	delay       time.Duration // of each piece
	mu          sync.Mutex
	asked       []string // the ranks and offsets of these requests
}

func (e *earlierPeers) OpenLink(_ context.Context, to *internalv1.Seat) (Link, error) {
	if e.unreachable {
		return nil, io.ErrClosedPipe
	}
	link := newScripted(func(first *internalv1.Piece) []*internalv1.Piece {
		if first.Cargo != traces {
			return []*internalv1.Piece{{Last: true}}
		}
		e.mu.Lock()
		defer e.mu.Unlock()
		e.asked = append(e.asked, fmt.Sprint(to.Device, "@", first.Offset))
		return e.answers[to.Device]
	})
	link.delay = e.delay
	return link, nil
}

// thirdOfFour is the grant of the attached job 1, whose witness is the byte 1, to the third participant of a group.
func thirdOfFour(sequence uint64) *internalv1.Grant {
	g := registeredGrant(1)
	g.Fence.Sequence = sequence
	g.Witness, g.Attached, g.WitnessBytes, g.Crew = nil, true, 1, &internalv1.Crew{Seat: 2, LogShards: 2}
	for i, name := range []string{"coordinator", "second", "third", "fourth"} {
		node := [32]byte{byte(i)}
		g.Crew.Seats = append(g.Crew.Seats, &internalv1.Seat{Device: name, Node: node[:], Fence: g.Fence})
	}
	return g
}

func withGroup(t *testing.T, peers *earlierPeers, test func(r *rig, leader *conn)) {
	bubbleWith(t, func(c *Config) { c.Circuits, c.Peers = anyCircuit{}, peers }, func(r *rig) { test(r, r.connect()) })
}

// pullAs asks the worker for the traces of a grant, as the node of a participant.
func pullAs(r *rig, rank byte, g *internalv1.Grant) (got []byte, err error) {
	err = r.ServePeer(r.t.Context(), [32]byte{rank}, newScripted(func(m *internalv1.Piece) []*internalv1.Piece {
		got = append(got, m.Data...)
		return nil
	}, &internalv1.Piece{Seat: g.Fence, Cargo: traces}))
	return got, err
}

func TestHelperGetsTheTracesFromEarlierParticipants(t *testing.T) {
	whole := func(b byte) []*internalv1.Piece { return []*internalv1.Piece{{Data: []byte{b}}, {Last: true}} }
	for name, c := range map[string]struct {
		second, coordinator []*internalv1.Piece
		asked               []string
	}{
		"from its neighbour":              {whole(1), nil, []string{"second@0"}},
		"the neighbour is silent":         {nil, whole(1), []string{"second@0", "coordinator@0"}},
		"the neighbour stops halfway":     {whole(1)[:1], whole(1)[1:], []string{"second@0", "coordinator@1"}},
		"the neighbour sends wrong bytes": {whole(9), whole(1), []string{"second@0", "coordinator@0"}},
		"the neighbour sends too much":    {[]*internalv1.Piece{{Data: []byte{1, 1}}}, whole(1), []string{"second@0", "coordinator@0"}},
	} {
		t.Run(name, func(t *testing.T) {
			peers := &earlierPeers{answers: map[string][]*internalv1.Piece{"second": c.second, "coordinator": c.coordinator}}
			withGroup(t, peers, func(r *rig, leader *conn) {
				g := thirdOfFour(1)
				leader.grant(g)
				go r.ServePeer(r.t.Context(), [32]byte{0}, newScripted(func(*internalv1.Piece) []*internalv1.Piece { return nil }, &internalv1.Piece{Seat: g.Fence}))
				if got, err := pullAs(r, 3, g); err != nil || !slices.Equal(got, []byte{1}) {
					r.t.Errorf("the fourth participant gets %v (%v)", got, err)
				}
				if synctest.Wait(); !slices.Equal(peers.asked, c.asked) {
					r.t.Errorf("asked %v, want %v", peers.asked, c.asked)
				}
			})
		})
	}
}

func TestHelperReportsThatItCannotReachItsCoordinator(t *testing.T) {
	withGroup(t, &earlierPeers{unreachable: true}, func(r *rig, leader *conn) {
		g := thirdOfFour(1)
		leader.grant(g)
		time.Sleep(workerstate.PeerTimeout + workerstate.GrantSkew)
		synctest.Wait()
		if report := leader.report(r.t, workerstate.FenceOf(g.Fence), internalv1.Outcome_OUTCOME_ORPHANED); !slices.Equal(report.Unreached, []uint32{0}) {
			r.t.Errorf("the report names the ranks %v", report.Unreached)
		}
	})
}

func TestOnlyLaterParticipantsGetTheTraces(t *testing.T) {
	withGroup(t, &earlierPeers{}, func(r *rig, leader *conn) {
		g := thirdOfFour(1)
		leader.grant(g)
		for _, caller := range []byte{0, 1, 9} {
			if _, err := pullAs(r, caller, g); !fault.Is(err, fault.CodeNoLease) {
				r.t.Errorf("node %d: %v", caller, err)
			}
		}
	})
}

func TestHelperKeepsTheTracesForTheNextCoordinator(t *testing.T) {
	for pause, pulls := range map[time.Duration]int{keptWitnessTimeout - time.Second: 1, keptWitnessTimeout + time.Second: 2} {
		peers := &earlierPeers{answers: map[string][]*internalv1.Piece{"second": {{Data: []byte{1}}, {Last: true}}}}
		withGroup(t, peers, func(r *rig, leader *conn) {
			first := thirdOfFour(1)
			leader.grant(first)
			leader.revoke(workerstate.FenceOf(first.Fence), false)
			time.Sleep(pause)
			if leader.grant(thirdOfFour(2)); len(peers.asked) != pulls {
				r.t.Errorf("after %v: asked %v, want %d requests", pause, peers.asked, pulls)
			}
		})
	}
}

// The caller of Send overwrites the data afterwards, however slow the coordinator's link is.
func TestHelpersAnswerIsSentBeforeSendReturns(t *testing.T) {
	withGroup(t, tablePeers(), func(r *rig, leader *conn) {
		g := tableGrant(r.t, 1)
		leader.grant(g)
		received := make(chan string, 2)
		go r.ServePeer(r.t.Context(), [32]byte{0}, newScripted(func(m *internalv1.Piece) []*internalv1.Piece {
			time.Sleep(time.Millisecond)
			received <- string(m.Data)
			return nil
		}, &internalv1.Piece{Seat: g.Fence}))
		<-received
		var link Link
		r.dev.set(func() { link = r.dev.tasks[0].Links[0] })
		answer := []byte("an answer")
		err := link.Send(&internalv1.Piece{Data: answer})
		clear(answer)
		if got := <-received; err != nil || got != "an answer" {
			r.t.Errorf("the coordinator gets %q (%v)", got, err)
		}
	})
}
