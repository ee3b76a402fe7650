package api

import (
	"context"
	"errors"
	"sync"
	"time"
)

// errLeaderChanged is the cause with which a forwarded call is cancelled when the leader changes.
var errLeaderChanged = errors.New("another node is now the leader")

// leaderWatches has one watch for each leader to which calls are being forwarded. The calls share it, so that a thousand
// waiting streams cost no more than one stream. The zero value is ready.
type leaderWatches struct {
	mu        sync.Mutex // guards byAddress and the counts of calls
	byAddress map[string]*leaderWatch
}

type leaderWatch struct {
	calls    int
	unused   chan struct{}   // closed when the last call has ended
	replaced context.Context // ends when another node is the leader
}

// cancelOnLeaderChange returns a context that ends once another node has replaced the leader at address and grace has
// passed. A paused leader keeps its connections open, so a call would otherwise wait until its deadline.
func (s *Server) cancelOnLeaderChange(ctx context.Context, address string, grace time.Duration) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancelCause(ctx)
	watch := s.joinLeaderWatch(address)
	stop := context.AfterFunc(watch.replaced, func() {
		time.AfterFunc(grace, func() { cancel(errLeaderChanged) })
	})
	return ctx, sync.OnceFunc(func() {
		stop()
		cancel(nil)
		s.leaderWatches.leave(address, watch)
	})
}

func (s *Server) joinLeaderWatch(address string) *leaderWatch {
	all := &s.leaderWatches
	all.mu.Lock()
	defer all.mu.Unlock()
	watch := all.byAddress[address]
	if watch == nil || watch.replaced.Err() != nil { // The node at the address may lead again.
		replaced, report := context.WithCancel(context.Background())
		watch = &leaderWatch{unused: make(chan struct{}), replaced: replaced}
		if all.byAddress == nil {
			all.byAddress = map[string]*leaderWatch{}
		}
		all.byAddress[address] = watch
		go func() {
			defer report()
			s.awaitOtherLeader(address, watch.unused)
		}()
	}
	watch.calls++
	return watch
}

func (all *leaderWatches) leave(address string, watch *leaderWatch) {
	all.mu.Lock()
	defer all.mu.Unlock()
	watch.calls--
	if watch.calls > 0 {
		return
	}
	close(watch.unused)
	if all.byAddress[address] == watch {
		delete(all.byAddress, address)
	}
}

// awaitOtherLeader returns when another node has replaced the leader at address, or when done is closed.
func (s *Server) awaitOtherLeader(address string, done <-chan struct{}) {
	ticker := time.NewTicker(leaderCheckInterval)
	defer ticker.Stop()
	for {
		select {
		case <-done:
			return
		case <-ticker.C:
		}
		current, local := s.Leader()
		movedElsewhere := current != "" && current != address
		if local || movedElsewhere {
			return
		}
	}
}
