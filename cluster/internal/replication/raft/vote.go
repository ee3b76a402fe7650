package raft

import (
	"slices"

	hraft "github.com/hashicorp/raft"
)

// In Raft, a server votes for any candidate whose log is at least as recent as its own, because a server that has missed
// a membership change cannot know who the voters are (Ongaro, Consensus: Bridging Theory and Practice, section 4.1). The
// library refuses a candidate that its own configuration lacks. A voter that was down during a replacement would then
// never vote for the newcomer, and the two could elect no leader although they are a majority.
//
// The library uses the ID in a request for a vote only for that check, and records the vote under the candidate's
// address. The functions below therefore replace the ID by an ID that passes. The other checks remain: the Stream
// authenticates the candidate, a server that has a leader refuses, and so does a server with a more recent log. A
// removed server has missed the entry that removed it, so it cannot win.

// asKnownVoter makes a received request pass the library's check of membership.
func (c *contacts) asKnownVoter(h *hraft.RPCHeader) {
	r := c.raft.Load()
	if r == nil {
		return
	}
	servers := r.GetConfiguration().Configuration().Servers
	if i := slices.IndexFunc(servers, func(s hraft.Server) bool { return s.Suffrage == hraft.Voter }); i >= 0 {
		h.ID = []byte(servers[i].ID)
	}
}

// asReceiver returns a header that passes the check of a voter whose release lacks asKnownVoter.
func asReceiver(h hraft.RPCHeader, receiver hraft.ServerID) hraft.RPCHeader {
	h.ID = []byte(receiver)
	return h
}
