package caller

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/internal/feed"
)

func TestFeederFollowsTheLeases(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var running *rppv1.Feed
		answers := make(chan error)
		f := newFeeder(func(ctx context.Context, lease *rppv1.Feed) error {
			running = lease
			defer func() { running = nil }()
			select {
			case err := <-answers:
				return err
			case <-ctx.Done():
				return ctx.Err()
			}
		})
		ctx, stop := context.WithCancel(t.Context())
		last := make(chan error)
		go func() { last <- f.run(ctx) }()
		lease := func(node byte, term uint64) *rppv1.Feed { return &rppv1.Feed{Node: []byte{node}, Term: term} }
		first, renumbered, moved, third := lease(1, 1), lease(1, 2), lease(2, 3), lease(2, 4)
		broken := errors.New("broken")
		for _, step := range []struct {
			name string
			do   func()
			want *rppv1.Feed
		}{
			{"no lease", func() {}, nil},
			{"a lease", func() { f.follow(first) }, first},
			{"a worker that does not wait yet", func() { answers <- feed.ErrNotWaiting }, first},
			{"a leader that knows no lease", func() { f.follow(nil) }, first},
			{"a new fence", func() { f.follow(renumbered) }, first},
			{"a broken connection", func() { answers <- broken }, renumbered},
			{"another worker", func() { f.follow(moved) }, moved},
			{"an answer that was overtaken", func() { f.offer(renumbered); f.offer(nil) }, moved},
			{"success", func() { answers <- nil }, nil},
			{"the same lease again", func() { f.follow(nil); f.follow(moved) }, nil},
			{"a new lease of the same worker", func() { f.offer(third) }, third},
			{"rejected traces", func() { answers <- feed.ErrRejected }, nil},
		} {
			step.do()
			time.Sleep(2 * mostFeedPause) // in the test's own time
			synctest.Wait()
			if running != step.want {
				t.Errorf("%s: feeding %v, want %v", step.name, running, step.want)
			}
		}
		if stop(); !errors.Is(<-last, feed.ErrRejected) {
			t.Error("the last failure was lost")
		}
	})
}

func TestFeederLeavesASilentAttemptForANewerLease(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		attempts := make(chan *rppv1.Feed, 8)
		f := newFeeder(func(ctx context.Context, lease *rppv1.Feed) error {
			attempts <- lease
			<-ctx.Done()
			return ctx.Err()
		})
		go f.run(t.Context())
		first, second := &rppv1.Feed{Node: []byte{1}, Term: 1, Sequence: 1}, &rppv1.Feed{Node: []byte{1}, Term: 1, Sequence: 2}
		f.follow(first)
		<-attempts
		time.Sleep(10 * silentFeedMax) // Without a newer lease, silence may be a slow link.
		f.advanced()
		f.follow(second)
		for range 10 {
			time.Sleep(silentFeedMax / 2)
			f.advanced()
		}
		if len(attempts) > 0 {
			t.Fatal("an attempt that advanced was abandoned")
		}
		time.Sleep(silentFeedMax + 2*time.Second)
		if len(attempts) != 1 || <-attempts != second {
			t.Error("the newer lease is not being fed")
		}
	})
}
