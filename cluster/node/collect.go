package node

import (
	"context"
	"time"

	"rpp-node/cluster/fsm"
	"rpp-node/cluster/internal/retention"
)

// collectLoop deletes expired data. It has its own goroutine, so that a long round does not delay
// the leader's housekeeping.
func (n *Node) collectLoop(ctx context.Context) {
	if keep := time.Duration(n.cfg.Config.Store.KeepProofs); fsm.RetentionMS(keep) < keep.Milliseconds() {
		n.log.Warn("store.keep_proofs exceeds the longest retention, which applies instead", "longest", time.Duration(fsm.RetentionMS(keep))*time.Millisecond)
	}
	for last := n.cfg.Now(); ; {
		select {
		case <-ctx.Done():
			return
		case <-n.pace.next(upkeepPause):
		}
		var keepMS int64
		n.machine.View(func(s *fsm.State) { keepMS = s.Configuration().RetentionMS })
		now := n.cfg.Now()
		if now.Sub(last).Abs() < retention.Pause(time.Duration(keepMS)*time.Millisecond) {
			continue
		}
		last = now
		if err := n.collect(ctx, now); err != nil && ctx.Err() == nil {
			n.log.Warn("collecting artifacts", "error", err)
		}
		if !n.data.BallastHeld() {
			n.data.RestoreBallast()
		}
	}
}

// collect runs one round. It does nothing until the state has caught up with the leader's, because
// an older state does not know every job whose artifacts are stored here.
func (n *Node) collect(ctx context.Context, now time.Time) error {
	if n.catchUp(ctx) != nil {
		return nil
	}
	if err := n.expireTimelines(now); err != nil {
		n.log.Warn("expiring timelines", "error", err)
	}
	if err := n.loadShelf().Expire(now); err != nil {
		n.log.Warn("expiring the recorded load", "error", err)
	}
	cached, err := n.keyIndex.Blobs()
	if err != nil {
		return err
	}
	done, err := n.collector.Collect(ctx, retention.Round{
		Store: n.artifacts, View: n.machine.View, Cached: cached, KeepWitnesses: time.Duration(n.cfg.Config.Store.KeepWitnesses), Now: now,
	})
	if done.DeletedCount > 0 {
		n.log.Info("artifacts collected", "count", done.DeletedCount, "bytes", done.DeletedBytes)
	}
	return err
}
