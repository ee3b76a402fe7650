package fakenet

import (
	"bytes"
	"errors"
	"io"
	"sync"
	"time"

	hraft "github.com/hashicorp/raft"
)

// Errors that a caller of a transport sees.
var (
	errTimeout = errors.New("fakenet: no answer")
	errDown    = errors.New("fakenet: transport closed")
)

// Raft carries requests and answers between Raft transports.
type Raft struct {
	*network[*RaftTransport]
	timeout time.Duration
}

// NewRaft returns a network without delay or loss.
func NewRaft(seed uint64) *Raft {
	return &Raft{newNetwork[*RaftTransport](seed), 500 * time.Millisecond}
}

// Transport connects an address. It takes the place of the one that had it before.
func (n *Raft) Transport(address string) *RaftTransport {
	t := &RaftTransport{
		net: n, endpoint: newEndpoint(address),
		consumer: make(chan hraft.RPC), closed: make(chan struct{}),
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.nodes[address] = t
	return t
}

// Timeout sets how long a call waits for its answer. It must be called before the first call.
func (n *Raft) Timeout(d time.Duration) { n.timeout = d }

// Isolate cuts an address off from all others, both ways.
func (n *Raft) Isolate(address string) { n.Partition(address) }

// RaftTransport is one node's end. It implements hashicorp's Transport, WithPreVote and
// WithClose. Everything happens on the caller's goroutine.
type RaftTransport struct {
	endpoint
	net      *Raft
	consumer chan hraft.RPC
	once     sync.Once
	closed   chan struct{}

	mu        sync.Mutex
	heartbeat func(hraft.RPC)
}

var (
	_ hraft.Transport   = (*RaftTransport)(nil)
	_ hraft.WithPreVote = (*RaftTransport)(nil)
	_ hraft.WithClose   = (*RaftTransport)(nil)
)

// call sends a request and waits for the answer as long as the network's timeout.
func (t *RaftTransport) call(to string, req any, body io.Reader) (any, error) {
	limit := time.NewTimer(t.net.timeout)
	defer limit.Stop()
	wait := func(d time.Duration) error {
		timer := time.NewTimer(d)
		defer timer.Stop()
		select {
		case <-timer.C:
			return nil
		case <-limit.C:
			return errTimeout
		case <-t.closed:
			return errDown
		}
	}
	lost := func() error { return wait(2 * t.net.timeout) }

	peer, delay := t.net.route(t, to, true)
	if peer == nil {
		return nil, lost()
	}
	if err := wait(delay); err != nil {
		return nil, err
	}
	answer := make(chan hraft.RPCResponse, 1)
	rpc := hraft.RPC{Command: req, Reader: body, RespChan: answer}
	if !peer.fastPath(rpc) {
		select {
		case peer.consumer <- rpc:
		case <-limit.C:
			return nil, errTimeout
		case <-peer.closed:
			return nil, lost()
		case <-t.closed:
			return nil, errDown
		}
	}
	var resp hraft.RPCResponse
	select {
	case resp = <-answer:
	case <-limit.C:
		return nil, errTimeout
	case <-t.closed:
		return nil, errDown
	}
	back, delay := t.net.route(peer, t.address, true)
	if back != t {
		return nil, lost()
	}
	if err := wait(delay); err != nil {
		return nil, err
	}
	return resp.Response, resp.Error
}

// fastPath answers a heartbeat beside the main loop, as the network transport does.
func (t *RaftTransport) fastPath(rpc hraft.RPC) bool {
	a, ok := rpc.Command.(*hraft.AppendEntriesRequest)
	if !ok || a.Term == 0 || a.PrevLogEntry != 0 || len(a.Entries) != 0 || a.LeaderCommitIndex != 0 {
		return false
	}
	t.mu.Lock()
	f := t.heartbeat
	t.mu.Unlock()
	if f == nil {
		return false
	}
	f(rpc)
	return true
}

func invoke[R any](t *RaftTransport, to hraft.ServerAddress, req any, body io.Reader, resp *R) error {
	r, err := t.call(string(to), req, body)
	if got, ok := r.(*R); ok && got != nil {
		*resp = *got
	}
	return err
}

// AppendEntries implements hashicorp's Transport. Entries are copied, as on a wire.
func (t *RaftTransport) AppendEntries(_ hraft.ServerID, to hraft.ServerAddress, req *hraft.AppendEntriesRequest, resp *hraft.AppendEntriesResponse) error {
	sent := *req
	sent.Entries = make([]*hraft.Log, len(req.Entries))
	for i, l := range req.Entries {
		c := *l
		c.Data, c.Extensions = bytes.Clone(l.Data), bytes.Clone(l.Extensions)
		sent.Entries[i] = &c
	}
	return invoke(t, to, &sent, nil, resp)
}

// RequestVote implements hashicorp's Transport.
func (t *RaftTransport) RequestVote(_ hraft.ServerID, to hraft.ServerAddress, req *hraft.RequestVoteRequest, resp *hraft.RequestVoteResponse) error {
	return invoke(t, to, req, nil, resp)
}

// RequestPreVote implements hashicorp's WithPreVote.
func (t *RaftTransport) RequestPreVote(_ hraft.ServerID, to hraft.ServerAddress, req *hraft.RequestPreVoteRequest, resp *hraft.RequestPreVoteResponse) error {
	return invoke(t, to, req, nil, resp)
}

// TimeoutNow implements hashicorp's Transport.
func (t *RaftTransport) TimeoutNow(_ hraft.ServerID, to hraft.ServerAddress, req *hraft.TimeoutNowRequest, resp *hraft.TimeoutNowResponse) error {
	return invoke(t, to, req, nil, resp)
}

// InstallSnapshot implements hashicorp's Transport. The state is read before it is sent.
func (t *RaftTransport) InstallSnapshot(_ hraft.ServerID, to hraft.ServerAddress, req *hraft.InstallSnapshotRequest, resp *hraft.InstallSnapshotResponse, data io.Reader) error {
	var body bytes.Buffer
	if _, err := io.Copy(&body, data); err != nil {
		return err
	}
	return invoke(t, to, req, &body, resp)
}

// AppendEntriesPipeline says that there is none; the library then sends one by one.
func (t *RaftTransport) AppendEntriesPipeline(hraft.ServerID, hraft.ServerAddress) (hraft.AppendPipeline, error) {
	return nil, hraft.ErrPipelineReplicationNotSupported
}

// Consumer implements hashicorp's Transport.
func (t *RaftTransport) Consumer() <-chan hraft.RPC { return t.consumer }

// LocalAddr implements hashicorp's Transport.
func (t *RaftTransport) LocalAddr() hraft.ServerAddress { return hraft.ServerAddress(t.address) }

// EncodePeer implements hashicorp's Transport.
func (t *RaftTransport) EncodePeer(_ hraft.ServerID, a hraft.ServerAddress) []byte { return []byte(a) }

// DecodePeer implements hashicorp's Transport.
func (t *RaftTransport) DecodePeer(b []byte) hraft.ServerAddress { return hraft.ServerAddress(b) }

// SetHeartbeatHandler implements hashicorp's Transport.
func (t *RaftTransport) SetHeartbeatHandler(f func(hraft.RPC)) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.heartbeat = f
}

// Close ends every call of this node.
func (t *RaftTransport) Close() error {
	t.once.Do(func() { close(t.closed) })
	return nil
}

// Vote is a candidate's question.
type Vote struct {
	ID, Address         string // of the candidate
	Term                uint64
	LastIndex, LastTerm uint64 // of its log
}

// AskVote puts a candidate's question to a node, such as one that the network has held
// back. It says whether the vote was granted. As the question of a leadership transfer, it
// is not refused because there is a leader.
func (t *RaftTransport) AskVote(to string, v Vote) (granted bool, err error) {
	var resp hraft.RequestVoteResponse
	err = t.RequestVote("", hraft.ServerAddress(to), &hraft.RequestVoteRequest{
		RPCHeader: hraft.RPCHeader{ProtocolVersion: hraft.ProtocolVersionMax, ID: []byte(v.ID), Addr: []byte(v.Address)},
		Term:      v.Term, LastLogIndex: v.LastIndex, LastLogTerm: v.LastTerm, LeadershipTransfer: true,
	}, &resp)
	return resp.Granted, err
}
