package raft

import (
	"sync"

	hraft "github.com/hashicorp/raft"
)

// drainedPipeline prevents a deadlock of the library. The library reads no response after a follower's first refusal,
// but may still be sending. A send waits for the delivery of the earlier responses, so it would wait for ever. The
// follower would then get no more entries, and the node could not shut down.
type drainedPipeline struct {
	hraft.AppendPipeline
	responses chan hraft.AppendFuture
	closed    chan struct{}
	closeOnce sync.Once
}

func drain(p hraft.AppendPipeline) *drainedPipeline {
	d := &drainedPipeline{AppendPipeline: p, responses: make(chan hraft.AppendFuture), closed: make(chan struct{})}
	go d.deliver()
	return d
}

// deliver passes the responses on up to the first refusal, and discards the later responses.
func (d *drainedPipeline) deliver() {
	for refused := false; ; {
		var future hraft.AppendFuture
		select {
		case future = <-d.AppendPipeline.Consumer():
		case <-d.closed:
			return
		}
		if refused {
			continue
		}
		response := future.Response()
		refused = !response.Success || response.Term > future.Request().Term
		select {
		case d.responses <- future:
		case <-d.closed:
			return
		}
	}
}

func (d *drainedPipeline) Consumer() <-chan hraft.AppendFuture { return d.responses }

func (d *drainedPipeline) Close() error {
	d.closeOnce.Do(func() { close(d.closed) })
	return d.AppendPipeline.Close()
}
