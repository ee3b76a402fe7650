package api

import (
	"context"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
)

// callQueues keep a Client's calls below the limits that a node sets for one caller (see admission). Each kind of call
// has its own queue, so that a cancellation never waits behind uploads or downloads.
type callQueues struct {
	small, uploads, downloads *callQueue
	watches                   chan struct{} // has an element for each stream of Client.Watch
	polled                    atomic.Int64  // the watches that have no stream
}

func newCallQueues() *callQueues {
	queue := func(slots int) *callQueue { return &callQueue{slots: make(chan struct{}, slots)} }
	return &callQueues{
		small: queue(queuedSmallSlots), uploads: queue(queuedUploadSlots), downloads: queue(queuedDownloadSlots),
		watches: make(chan struct{}, queuedWatchSlots),
	}
}

// of returns the queue of a unary call, or nil if the call does not wait. q and rt may be nil.
func (q *callQueues) of(rt *route, request any) *callQueue {
	fetch, _ := request.(*rppv1.FetchProofRequest)
	switch {
	case q == nil || rt == nil || rt.action == identity.PeerRenew: // The calls that hold the slots may be waiting for the renewal.
		return nil
	case len(fetch.GetId()) > 0:
		return q.downloads
	case rt.class == classLarge:
		return q.uploads
	}
	return q.small
}

// callQueue admits attempts in the order of their arrival. A call holds no slot between two of its attempts.
type callQueue struct {
	slots chan struct{} // has an element for each attempt in progress

	mu           sync.Mutex   // guards the following
	failure      *fault.Error // of the latest attempt, if that has found the cluster unavailable
	failingSince time.Time    // the first such failure since the cluster last answered
}

// enter waits for a slot, which leave must return. The wait counts against the budget only while the attempts ahead find
// the cluster unavailable. If that spends the budget, enter returns their error, so that a long queue fails about as
// soon as a single call.
func (q *callQueue) enter(ctx context.Context, budget *stallBudget) *fault.Error {
	select {
	case q.slots <- struct{}{}:
		return nil
	default:
	}
	arrived := time.Now()
	select {
	case q.slots <- struct{}{}:
	case <-ctx.Done():
		return fault.New(fault.CodeUnreachable, "the call was still waiting behind this client's other calls: %w", ctx.Err())
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	if q.failure == nil {
		budget.excuse(time.Since(arrived))
		return nil
	}
	budget.excuse(max(q.failingSince.Sub(arrived), 0))
	if budget.chargeWait(0, false) {
		<-q.slots
		return fault.New(q.failure.Code, "%s", q.failure.Message) // The wrapped errors belong to another call.
	}
	return nil
}

// leave returns the slot of an attempt that has ended with err.
func (q *callQueue) leave(ctx context.Context, err error, traffic *attemptTraffic) {
	_, _, lastProgress := traffic.snapshot()
	q.mu.Lock()
	defer q.mu.Unlock()
	<-q.slots
	if lastProgress.After(q.failingSince) { // The cluster was available while this transfer advanced.
		q.failingSince = lastProgress
	}
	switch e := FromError(err); {
	case ctx.Err() != nil: // An abandoned attempt says nothing about the cluster.
	case e == nil || e.Kind != fault.Unavailable:
		q.failure = nil
	default:
		if q.failure == nil {
			q.failingSince = time.Now()
		}
		q.failure = fault.New(e.Code, "%s", e.Message)
	}
}

// These texts are part of the refusals of a call that exceeds a limit of its own caller or tenant. Clients recognise
// them, so they must not change.
const (
	callerAtLimit      = "this caller already has"
	tenantAtLimit      = "this tenant already has"
	tenantBytesAtLimit = "this tenant's request bodies fill"
	connectionsAtLimit = " to this node, which is the limit" // ends a text that begins with callerAtLimit or tenantAtLimit
)

// isOwnLimit reports whether a call was refused only because of other calls of the same caller or tenant, such as those
// of another process.
func isOwnLimit(e *fault.Error) bool {
	has := func(text string) bool { return strings.Contains(e.Message, text) }
	return e.Code == fault.CodeOverload && (has(callerAtLimit) || has(tenantAtLimit) || has(tenantBytesAtLimit))
}

// isOwnConnectionLimit reports whether the limit of isOwnLimit is one on the connections to a single node.
func isOwnConnectionLimit(e *fault.Error) bool {
	return isOwnLimit(e) && strings.HasSuffix(e.Message, connectionsAtLimit)
}
