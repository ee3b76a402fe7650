package raft

import (
	"sync"
	"time"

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
	d := &drainedPipeline{AppendPipeline: p, responses: make(chan hraft.AppendFuture, 1), closed: make(chan struct{})}
	go d.deliver()
	return d
}

// deliver passes the responses on up to the first refusal, and discards the later responses.
func (d *drainedPipeline) deliver() {
	defer d.endReader()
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

// endReader leaves a refusal for the library's reader of responses. If a fault has ended the sending goroutine (guard.go),
// nothing else would end that reader, and the node could not shut down.
func (d *drainedPipeline) endReader() {
	select {
	case <-d.responses:
	default:
	}
	d.responses <- refusal{}
}

// refusal has the methods that the library calls on a response.
type refusal struct{ hraft.AppendFuture }

func (refusal) Start() time.Time                       { return time.Now() }
func (refusal) Request() *hraft.AppendEntriesRequest   { return new(hraft.AppendEntriesRequest) }
func (refusal) Response() *hraft.AppendEntriesResponse { return new(hraft.AppendEntriesResponse) }

func (d *drainedPipeline) Consumer() <-chan hraft.AppendFuture { return d.responses }

func (d *drainedPipeline) Close() error {
	d.closeOnce.Do(func() { close(d.closed) })
	return d.AppendPipeline.Close()
}
