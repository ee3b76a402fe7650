package storage

import (
	"context"
	"time"

	"rpp-node/cluster/config"
	"rpp-node/cluster/node/internal/lifecycle"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/state/fsm"
)

// Expiry deletes expired data periodically.
type Expiry struct {
	Self      *self.Self
	Tasks     *lifecycle.Group
	Machine   *fsm.Machine
	Retention *Retention
	Stores    *Stores
	Commit    Committer
	Load      Expirer
	Timelines Expirer
	// Config returns the configuration that this node applies to itself now.
	Config func() config.Config
}

// Run deletes expired data. It has its own goroutine, so that a long round does not delay
// the leader's housekeeping.
func (ex *Expiry) Run(ctx context.Context) {
	last := ex.Self.Now()
	previous, previousAt := last, time.Now()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ex.Tasks.Next(expiryPause):
		}
		if !ex.Stores.Data.BallastHeld() { // This does not wait for a round, because the disk may soon fill again.
			_ = ex.Stores.Data.RestoreBallast() // It fails while the disk has no space.
		}
		var keepMS int64
		ex.Machine.View(func(s *fsm.State) { keepMS = s.Configuration().RetentionMS })
		now := ex.Self.Now()
		if now.Round(0).Sub(previous)-time.Since(previousAt) > jumpMin { // Round drops the monotonic reading.
			ex.Retention.noteJump(previous)
		}
		previous, previousAt = now, time.Now()
		pause := roundPause(time.Duration(keepMS) * time.Millisecond)
		if ex.Retention.dueSoon.Load() {
			pause = pauseMin
		}
		if now.Sub(last).Abs() < pause {
			continue
		}
		last = now
		if err := ex.Collect(ctx, now); err != nil && ctx.Err() == nil {
			ex.Self.Log.Warn("failed to delete expired artifacts", "error", err)
		}
	}
}

// Collect runs one round. It does nothing until the state has caught up with the leader's, because
// an older state does not know every job whose artifacts are stored here.
func (ex *Expiry) Collect(ctx context.Context, now time.Time) error {
	if ex.Commit.CatchUp(ctx) != nil {
		return nil
	}
	if err := ex.Timelines.Expire(now); err != nil {
		ex.Self.Log.Warn("failed to delete expired timelines", "error", err)
	}
	var confirmedMS int64
	ex.Machine.View(func(s *fsm.State) { confirmedMS = s.ConfirmedMS() })
	if err := ex.Load.Expire(time.UnixMilli(min(now.UnixMilli(), confirmedMS))); err != nil {
		ex.Self.Log.Warn("failed to delete expired load records", "error", err)
	}
	cached, err := ex.Stores.KeyIndex.Blobs()
	if err != nil {
		return err
	}
	done, err := ex.Retention.Collect(ctx, Round{
		Store: ex.Stores.Artifacts, View: ex.Machine.View, Cached: cached, KeepWitnesses: time.Duration(ex.Config().Store.KeepWitnesses), Now: now,
	})
	if done.DeletedCount > 0 {
		ex.Self.Log.Info("artifacts collected", "count", done.DeletedCount, "bytes", done.DeletedBytes)
	}
	return err
}
