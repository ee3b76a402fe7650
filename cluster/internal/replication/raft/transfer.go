package raft

import (
	"cmp"
	"context"
	"errors"
	"time"

	hraft "github.com/hashicorp/raft"

	"rpp-node/cluster/fault"
)

// The library's own transfer of leadership is not used. A second attempt for a busy follower blocks in it, and the member
// refuses all commands meanwhile. If the member then loses its leadership, it refuses them in every later term too.
//
// The steps are the same (Ongaro, Consensus: Bridging Theory and Practice, section 3.10): the leader stops proposing,
// waits until the successor has its whole log, and asks the successor to campaign.

var errTransferTimeout = errors.New("the successor has not taken over in time")

// TransferLeadership hands over to a voter, or with an empty id to the one that is furthest.
// Nobody is asked to vote for less than what is committed, so it is safe at any time.
func (n *Node) TransferLeadership(ctx context.Context, id string) error {
	if n.State() != Leader {
		return n.notLeader()
	}
	if id == n.conf.ID {
		return nil
	}
	if s, ok := n.server(id); id != "" && !(ok && s.Voter) {
		return fault.New(fault.CodeNoMember, "%w among the voters: %s", ErrNoServer, id)
	}
	term := n.Term()
	s, err := n.successor(ctx, id)
	if err != nil {
		return err
	}
	if !n.transferring.CompareAndSwap(false, true) {
		return n.notLeader()
	}
	defer n.transferring.Store(false)
	err = n.handOver(ctx, s, term)
	switch {
	case n.guard.failed():
		return n.faulted(false)
	case n.resigned():
		return n.notLeader()
	case !n.contacts.leads(term):
		return nil
	case ctx.Err() != nil:
		return gaveUp(ctx, false)
	}
	return fault.New(fault.CodeUnreachable, "leadership transfer: %w", err)
}

// handOver gives the commands in flight one election timeout to end, or as long as this member's disk needs. The successor
// then has one timeout to catch up and to be asked, and another to begin a new term.
func (n *Node) handOver(ctx context.Context, s Server, term uint64) error {
	timeout := n.raft.ReloadableConfig().ElectionTimeout
	began := time.Now()
	settled := func() bool { return n.proposals.Load() == 0 || time.Since(began) >= timeout && !n.conf.Disk.Waiting() }
	if err := poll(ctx, func() bool { return settled() || !n.contacts.leads(term) || n.guard.failed() }); err != nil {
		return err
	}
	asking, cancel := context.WithTimeoutCause(ctx, timeout, errTransferTimeout)
	defer cancel()
	a, err := n.callAndWait(asking, false, func() answer { return answer{err: n.askToCampaign(asking, s, term)} })
	if err != nil {
		return cmp.Or(a.err, context.Cause(asking), err)
	}
	campaign, cancel := context.WithTimeoutCause(ctx, timeout, errTransferTimeout)
	defer cancel()
	return poll(campaign, func() bool { return n.Term() > term })
}

func (n *Node) askToCampaign(ctx context.Context, s Server, term uint64) error {
	id, to := hraft.ServerID(s.ID), hraft.ServerAddress(s.Address)
	hasWholeLog := func() bool {
		// The index in a heartbeat's answer could be that of a conflicting entry.
		req := &hraft.AppendEntriesRequest{RPCHeader: n.header(), Term: term, PrevLogEntry: n.LastIndex(), PrevLogTerm: term}
		var resp hraft.AppendEntriesResponse
		return n.contacts.send(id, to, req, &resp) == nil && resp.Success
	}
	if err := poll(ctx, func() bool { return hasWholeLog() || !n.contacts.leads(term) }); err != nil {
		return err
	}
	if ctx.Err() != nil || !n.contacts.leads(term) {
		return errTransferTimeout
	}
	return n.contacts.TimeoutNow(id, to, &hraft.TimeoutNowRequest{RPCHeader: n.header()}, new(hraft.TimeoutNowResponse))
}

// proposal wraps a call that appends to the log. The call is refused while a transfer needs the log to stay as it is.
func (n *Node) proposal(call func() answer) func() answer {
	return func() answer {
		n.proposals.Add(1)
		defer n.proposals.Add(-1)
		if n.transferring.Load() {
			return answer{err: hraft.ErrLeadershipTransferInProgress}
		}
		return call()
	}
}

func poll(ctx context.Context, holds func() bool) error {
	t := time.NewTicker(pollInterval)
	defer t.Stop()
	for !holds() {
		select {
		case <-t.C:
		case <-ctx.Done():
			return context.Cause(ctx)
		}
	}
	return nil
}

// successor finds the voter that answers and whose log goes furthest, or the one that is
// named if it answers.
func (n *Node) successor(ctx context.Context, id string) (s Server, err error) {
	refusal := fault.New(fault.CodeUnreachable, "leadership transfer: %s does not respond", cmp.Or(id, "another voter"))
	err = n.soon(ctx, refusal, func(members []Member, up map[string]bool) bool {
		last := uint64(0)
		for _, m := range members {
			if m.Voter && up[m.ID] && m.ID != n.conf.ID && (m.ID == id || id == "" && m.LastIndex >= last) {
				s, last = m.Server, m.LastIndex
			}
		}
		return s.ID != ""
	})
	return s, err
}
