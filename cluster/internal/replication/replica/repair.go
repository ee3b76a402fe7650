package replica

import (
	"context"
	"errors"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"rpp-node/cluster/state/fsm"
	"rpp-node/store/artifact"
)

// signals connects the goroutines of RepairLoop with each other and with Count.
type signals struct {
	once   sync.Once
	update chan chan struct{} // the tracker closes the received channel when the inventory is current
	repair chan struct{}      // starts a round of downloads
}

func (rep *Replica) signals() *signals {
	s := &rep.channels
	s.once.Do(func() {
		s.update = make(chan chan struct{})
		s.repair = make(chan struct{}, 1)
	})
	return s
}

// RepairLoop fetches the artifacts that the state refers to and this node lacks. The node may be new, may have been
// down or in a minority partition when they were replicated, or may have lost them since.
func (rep *Replica) RepairLoop(ctx context.Context) {
	var tracking sync.WaitGroup
	defer tracking.Wait()
	tracking.Go(func() { (&tracker{Replica: rep}).run(ctx) })
	for {
		select {
		case <-ctx.Done():
			return
		case <-rep.signals().repair:
		}
		for more := true; more && ctx.Err() == nil; {
			batch := rep.Inventory.due(rep.Now())
			more = rep.repairBatch(ctx, batch) && len(batch) == repairBatch
		}
	}
}

// repairBatch reports whether it has fetched any artifact or found it absent. Each stream requests pieces that suit
// the link, because several whole chunks could exceed their timeout together.
func (rep *Replica) repairBatch(ctx context.Context, batch map[owner]need) bool {
	queue := make(chan owner, len(batch))
	for o := range batch {
		queue <- o
	}
	close(queue)
	voters := rep.otherVoters()
	var streams sync.WaitGroup
	var progressed atomic.Bool
	for range min(repairStreams, len(batch)) {
		streams.Go(func() {
			// Streams that shared this check would wait on a lock during a call, which stops the virtual time of tests.
			current := sync.OnceValue(func() bool { return rep.CatchUp(ctx) == nil && slices.Equal(voters, rep.otherVoters()) })
			t := transfer{window: newWindow(), silent: map[string]bool{}}
			for o := range queue {
				t.kind, t.digest = batch[o].kind, batch[o].digest
				if ctx.Err() == nil && rep.repair(ctx, o, t, current) {
					progressed.Store(true)
				}
			}
		})
	}
	streams.Wait()
	return progressed.Load()
}

// repair declares an artifact absent only from a current state. An old state lists artifacts that have expired since,
// and may lack the voters that have a copy.
func (rep *Replica) repair(ctx context.Context, o owner, t transfer, current func() bool) (progressed bool) {
	err := rep.ensure(ctx, t)
	if errors.Is(err, errAbsent) && !(current() && rep.stillNeeds(o, t)) {
		err = errUnavailable
	}
	newlyAbsent := rep.Inventory.record(o, t.digest, err, rep.Now())
	if newlyAbsent && t.kind != artifact.Key {
		rep.Logger.Error("no voter has a file", "kind", t.kind, "artifact", t.digest, "job", o.job)
	} else if err != nil {
		rep.Logger.Debug("repair", "kind", t.kind, "artifact", t.digest, "error", err)
	}
	return err == nil || newlyAbsent
}

func (rep *Replica) stillNeeds(o owner, t transfer) (needed bool) {
	rep.Machine.View(func(s *fsm.State) {
		if o.isShared() {
			needed = t.kind == artifact.Key || s.HasCircuitBlob(t.digest)
		} else if r, ok := s.JobReference(o.job); ok {
			needed = r.Digest == t.digest
		}
	})
	return needed
}

// Has reports whether this node has an artifact. An artifact whose record cannot be read counts as missing.
func (rep *Replica) Has(digest fsm.Digest) bool {
	have, err := rep.Artifacts.Has(artifact.Digest(digest))
	return have && err == nil
}

// Ensure fetches an artifact, unless this node has it.
func (rep *Replica) Ensure(ctx context.Context, kind artifact.Kind, digest fsm.Digest) error {
	return rep.ensure(ctx, transfer{kind: kind, digest: digest, window: newWindow()})
}

func (rep *Replica) ensure(ctx context.Context, t transfer) error {
	if rep.Has(t.digest) {
		return nil
	}
	if err := rep.fetch(ctx, t); err != nil {
		return err
	}
	if t.kind != artifact.Key { // The key cache reports its own downloads.
		rep.Observer.Recovered(t.kind.String(), t.digest.String())
	}
	rep.Logger.Info("artifact fetched", "kind", t.kind, "artifact", t.digest)
	return nil
}

// Count counts the artifacts that the state refers to now, and that this voter still lacks after a short repair.
// RepairLoop must be running.
func (rep *Replica) Count(ctx context.Context) (Shortfall, error) {
	done := make(chan struct{})
	select {
	case rep.signals().update <- done:
	case <-ctx.Done():
		return Shortfall{}, ctx.Err()
	}
	select {
	case <-done:
	case <-ctx.Done():
		return Shortfall{}, ctx.Err()
	}
	timeout := countWaitMax
	if deadline, ok := ctx.Deadline(); ok {
		timeout = min(timeout, time.Until(deadline)/2)
	}
	for newest, end := rep.Inventory.newest(), time.After(timeout); ; {
		s := rep.Inventory.shortfallUpTo(newest, rep.Now())
		if s.Missing == 0 {
			return s, nil
		}
		select {
		case <-time.After(countPause):
		case <-end:
			return s, nil
		case <-ctx.Done():
			return s, nil
		}
	}
}
