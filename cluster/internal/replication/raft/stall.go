package raft

import (
	"cmp"
	"errors"
	"slices"
	"sync"
	"time"

	hraft "github.com/hashicorp/raft"
)

// Disk reports the state of the disks that a member needs in order to lead. Its methods return
// at once.
type Disk interface {
	// Stalled reports that writes do not complete.
	Stalled() bool
	// Waiting reports that a write is taking unusually long. It is true whenever Stalled is.
	Waiting() bool
}

type soundDisk struct{}

func (soundDisk) Stalled() bool { return false }
func (soundDisk) Waiting() bool { return false }

var (
	errStalled  = errors.New("the disk of this member is stalled")
	errResigned = errors.New("this member has stepped down")
)

// stall keeps a member whose disk is stalled from leading. The library cannot do that: its
// heartbeats need no disk, and its main loop, which alone can step down, waits for the disk.
//
// So the member resigns beside the library. It sends nothing more in that term, tells its
// callers that it does not lead, and asks a follower to campaign at once. To Raft this is only
// a loss of messages, so it costs no safety. While stalled, a member does not campaign.
type stall struct {
	disk Disk

	mu       sync.Mutex
	resigned uint64        // the last term in which this member resigned
	gone     chan struct{} // closed by a resignation, then replaced
	heard    heardLeader
}

// heardLeader is a leader whose term this member could not store.
type heardLeader struct {
	term        uint64
	id, address string
}

func newStall(d Disk) *stall { return &stall{disk: d, gone: make(chan struct{})} }

func (s *stall) resign(term uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.resigned = term
	close(s.gone)
	s.gone = make(chan struct{})
}

// hasResigned reports whether this member has given up leading in a term.
func (s *stall) hasResigned(term uint64) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.resigned != 0 && term <= s.resigned
}

// resignation is closed when this member next resigns.
func (s *stall) resignation() <-chan struct{} {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.gone
}

func (s *stall) hear(l heardLeader) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if l.term >= s.heard.term {
		s.heard = l
	}
}

func (s *stall) lastHeard() heardLeader {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.heard
}

// resigned reports whether the library still leads in a term that this member has given up.
func (n *Node) resigned() bool {
	return n.raft.State() == hraft.Leader && n.contacts.stall.hasResigned(n.raft.CurrentTerm())
}

// supervise passes changes of leadership on, has a stalled leader resign, and shortens the
// election timeout again. It runs until the member has closed.
func (n *Node) supervise() {
	look := time.NewTicker(n.conf.HeartbeatTimeout / 3)
	defer look.Stop()
	leads := false
	for {
		select {
		case <-n.calls.ended:
			return
		case leads = <-n.raft.LeaderCh():
			n.announce(leads && !n.resigned())
		case <-look.C:
			// The library tells of a lost leadership only after it has stored the new term and its vote, which a slow disk delays.
			if leads && n.raft.State() != hraft.Leader {
				leads = false
				n.announce(false)
			}
			leader, _ := n.Leader()
			n.contacts.election.settle(n.raft, leader != "")
			if n.conf.Disk.Stalled() {
				n.stepDown("its disk is stalled")
			}
		case r := <-n.resignations:
			r.done <- n.stepDown(r.reason)
		}
	}
}

// announce replaces the value that the receiver of Leadership has not taken yet.
func (n *Node) announce(leads bool) {
	select {
	case <-n.leadership:
	default:
	}
	n.leadership <- leads
}

// resignRequest asks supervise to step down.
type resignRequest struct {
	reason string
	done   chan bool
}

// Resign gives up the leadership without first sending the rest of the log, for when a transfer has failed.
// It reports whether this member has resigned.
func (n *Node) Resign(reason string) bool {
	r := resignRequest{reason, make(chan bool, 1)}
	select {
	case n.resignations <- r:
		return <-r.done
	case <-n.calls.ended:
		return false
	}
}

// stepDown resigns if the other voters can go on without this member. If they cannot, for
// example because all voters share the stalled disk, an election would only add to the outage.
func (n *Node) stepDown(reason string) bool {
	term := n.Term()
	if n.State() != Leader {
		return false
	}
	members := n.Members()
	up := answering(members, n.conf.Now(), n.conf.HeartbeatTimeout)
	var sound []Member
	voters := 0
	for _, m := range members {
		if !m.Voter {
			continue
		}
		voters++
		if m.ID != n.conf.ID && up[m.ID] && !n.contacts.of(m.ID).diskWaiting {
			sound = append(sound, m)
		}
	}
	if len(sound) <= voters/2 {
		return false
	}
	heir := successorAmong(sound, n.conf.Successors())
	n.contacts.stall.resign(term)
	n.announce(false)
	n.supervising.Go(func() {
		// If the request is lost, the followers campaign when they miss the heartbeats.
		err := n.contacts.TimeoutNow(hraft.ServerID(heir.ID), hraft.ServerAddress(heir.Address),
			&hraft.TimeoutNowRequest{RPCHeader: n.header()}, new(hraft.TimeoutNowResponse))
		n.conf.Log.Error("the leader steps down because "+reason, "term", term, "successor", heir.ID, "asked", err == nil)
	})
	return true
}

// successorAmong returns the most preferred of the members with the longest log. A member with a shorter log could lose
// the election.
func successorAmong(members []Member, preferred []string) Member {
	preference := map[string]int{}
	for i, id := range preferred {
		preference[id] = len(preferred) - i
	}
	return slices.MaxFunc(members, func(a, b Member) int {
		return cmp.Or(cmp.Compare(a.LastIndex, b.LastIndex), cmp.Compare(preference[a.ID], preference[b.ID]))
	})
}

// header is the header of the requests that this member sends beside the library.
func (n *Node) header() hraft.RPCHeader {
	return hraft.RPCHeader{
		ProtocolVersion: hraft.ProtocolVersionMax, ID: []byte(n.conf.ID),
		Addr: n.contacts.EncodePeer(hraft.ServerID(n.conf.ID), hraft.ServerAddress(n.conf.Address)),
	}
}
