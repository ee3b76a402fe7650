package raft

import hraft "github.com/hashicorp/raft"

// SetHeartbeatHandler implements the library's Transport: heartbeats do not pass through Consumer.
func (b *bridge) SetHeartbeatHandler(handle func(hraft.RPC)) {
	if handle == nil {
		b.contacts.SetHeartbeatHandler(nil)
		return
	}
	b.contacts.SetHeartbeatHandler(func(r hraft.RPC) {
		switch a, ok := r.Command.(*hraft.AppendEntriesRequest); {
		case !ok:
			handle(r)
		case b.judge.refuses(a):
			r.Respond(nil, errDoubted)
		default:
			b.answerHeartbeat(r, a, handle)
		}
	})
}

// answerHeartbeat passes a heartbeat to the library, unless the library would wait for a stalled disk to store a new
// term. It then only notes the leader, to which calls are forwarded.
//
// While the disk is waiting, the answer has NoRetryBackoff set. The library neither sets nor reads that field for
// heartbeats.
func (b *bridge) answerHeartbeat(r hraft.RPC, a *hraft.AppendEntriesRequest, handle func(hraft.RPC)) {
	if own := b.raft.Load(); own != nil && a.Term > own.CurrentTerm() && b.stall.disk.Stalled() {
		b.stall.hear(heardLeader{term: a.Term, id: string(a.ID), address: string(b.DecodePeer(a.Addr))})
		r.Respond(nil, errStalled)
		return
	}
	waiting := b.stall.disk.Waiting()
	answer, answered := b.deliverHeartbeat(a, handle)
	if !answered {
		return
	}
	if resp, ok := answer.Response.(*hraft.AppendEntriesResponse); ok {
		resp.NoRetryBackoff = waiting
		b.reportProgress(resp)
	}
	r.Respond(answer.Response, answer.Error)
}

// deliverHeartbeat returns the library's answer, or false after a shutdown or a fault.
//
// The library handles a heartbeat beside its main loop, even if the heartbeat changes the term or the state. The term
// can then go back during a slow sync, and a deposed leader can append entries in its successor's term. Such a
// heartbeat therefore goes through the main loop.
func (b *bridge) deliverHeartbeat(a *hraft.AppendEntriesRequest, handle func(hraft.RPC)) (answer hraft.RPCResponse, answered bool) {
	answers := make(chan hraft.RPCResponse, 1)
	r := hraft.RPC{Command: a, RespChan: answers}
	if b.changesNothing(a) {
		handle(r)
	} else if !b.forward(r) {
		return answer, false
	}
	select {
	case answer = <-answers:
		return answer, true
	case <-b.closed:
		return answer, false
	}
}

// changesNothing reports whether a heartbeat is outdated, or comes from the leader that this member already follows.
func (b *bridge) changesNothing(a *hraft.AppendEntriesRequest) bool {
	own := b.raft.Load()
	if own == nil {
		return false
	}
	term := own.CurrentTerm()
	return a.Term < term || a.Term == term && own.State() == hraft.Follower
}
