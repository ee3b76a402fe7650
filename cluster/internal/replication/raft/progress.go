package raft

import (
	"time"

	hraft "github.com/hashicorp/raft"
)

// The library gives an exchange a total time, so a snapshot or a large append never gets through a slow link. The leader
// cannot see the progress either: its writes end in a send buffer, and the follower then needs time to sync or restore.
//
// The follower therefore judges. It closes a connection on which a request has stopped arriving, so every request that
// it still has is advancing. It reports such a request in its answers to heartbeats, and each report renews the leader's
// deadlines. With a follower that sends no reports, the library's deadlines apply.

// progressReport takes the place of the sender's address in the answer to a heartbeat, which the library does not read.
const progressReport = "request in progress"

// stallTimeout is how long an exchange may make no progress. It outlasts a lost heartbeat, which takes one timeout.
func (l *layer) stallTimeout() time.Duration { return 2 * l.timeout }

// Read limits the wait for the rest of a request. The library would wait for ever, for a snapshot even in its main loop.
func (c *conn) Read(p []byte) (int, error) {
	if !c.accepted {
		return c.Conn.Read(p)
	}
	inRequest := c.requestBegan.Load() != nil
	if inRequest {
		_ = c.SetReadDeadline(time.Now().Add(c.layer.stallTimeout()))
	}
	n, err := c.Conn.Read(p)
	if err != nil {
		_ = c.Conn.Close() // The library would take the rest of a snapshot for the next request.
	} else if !inRequest {
		c.requestBegan.Store(new(time.Now()))
	}
	return n, err
}

// Write ends a request on an accepted connection, which may then be idle for any time.
func (c *conn) Write(p []byte) (int, error) {
	if c.requestBegan.Swap(nil) != nil {
		_ = c.SetReadDeadline(time.Time{})
	}
	return c.Conn.Write(p)
}

// hasLongRequest reports whether a request has been in progress for much longer than a heartbeat takes.
func (l *layer) hasLongRequest() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	for c := range l.conns {
		if began := c.requestBegan.Load(); began != nil && time.Since(*began) > l.timeout/8 {
			return true
		}
	}
	return false
}

// renewDeadlines gives the exchanges with a peer more time. The library sets a new deadline for each exchange.
func (l *layer) renewDeadlines(peer string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for c := range l.conns {
		if c.peer == peer {
			_ = c.SetDeadline(time.Now().Add(l.stallTimeout()))
		}
	}
}

func (c *contacts) reportProgress(answer *hraft.AppendEntriesResponse) {
	if c.layer != nil && c.layer.hasLongRequest() {
		answer.Addr = []byte(progressReport)
	}
}

func (c *contacts) noteProgress(id hraft.ServerID, answer *hraft.AppendEntriesResponse) {
	if c.layer != nil && string(answer.Addr) == progressReport {
		c.layer.renewDeadlines(string(id))
	}
}
