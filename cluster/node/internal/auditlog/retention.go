package auditlog

import (
	"context"
	"time"

	"rpp-node/store/audit"
)

// Retain deletes the records that are older than store.keep_audit, until ctx is done.
func (rec *Recorder) Retain(ctx context.Context) {
	if rec.Self.Config.Store.KeepAudit == 0 {
		return
	}
	var pruned time.Time
	for {
		select {
		case <-ctx.Done():
			return
		case <-rec.Tasks.Next(pruneLook):
		}
		if now := rec.Self.Now(); now.Sub(pruned).Abs() >= prunePause && rec.prune(ctx) {
			pruned = now
		}
	}
}

// prune reports whether it has deleted records. It keeps the anchored record and all later records, and it deletes
// nothing from a log that contradicts its anchor.
func (rec *Recorder) prune(ctx context.Context) (deleted bool) {
	log, keep := rec.Stores.Audit, rec.Self.Config.Store.KeepAudit
	anchor, now := rec.confirmed()
	if holds, _ := log.Holds(anchor); !holds || rec.VerifiedHead().Sequence == 0 {
		return false
	}
	e := rec.ownEvent(rec.Self.Name, audit.ActionPrune, rec.Self.Name, "keep", keep.String())
	for ctx.Err() == nil {
		more, err := log.Prune(now.Add(-time.Duration(keep)), anchor.Sequence, e)
		if err != nil {
			rec.Self.Log.Error("cannot delete old audit records", "error", err)
		}
		if !more {
			break
		}
		deleted = true
	}
	return deleted
}

// confirmed returns the anchor with which 'audit verify' compares this node's log, and the latest time at which the
// node was in touch with the cluster. A clock that jumps ahead on one node therefore deletes nothing.
func (rec *Recorder) confirmed() (anchor audit.Head, at time.Time) {
	anchor, at = rec.anchorInState()
	if reported := rec.reported.Load(); rec.Machine == nil && reported != nil {
		anchor, at = reported.anchor, reported.at
	}
	if now := rec.Self.Now(); now.Before(at) {
		at = now
	}
	return anchor, at
}
