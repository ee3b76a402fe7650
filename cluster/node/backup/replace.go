package backup

import (
	"context"
	"slices"
	"sync"

	"rpp-node/cluster/internal/replication/raft"
	"rpp-node/cluster/state/fsm"
)

// WhyNotReplace says why the draft is no substitute for an existing backup, in words that continue a sentence about
// that backup. It returns an empty string if the draft may replace it.
func (d *Draft) WhyNotReplace(old *File) string {
	hasAllProofs := old.Contents == raft.AllFiles || old.Contents == raft.Unannounced && old.HasProofs
	if hasAllProofs && d.header.Contents != raft.AllFiles {
		return "has proofs that the new backup leaves out"
	}
	if d.decoded == nil { // A state of a later release cannot be compared.
		return ""
	}
	before, err := old.decode(d.decoded.Records())
	switch {
	case err != nil:
		return ""
	case !before.SameCluster(d.decoded, nil):
		return "is a backup of another cluster"
	case d.Stale != nil && old.Term > d.Stale.Term, d.Stale != nil && old.Term == d.Stale.Term && old.Index > d.Stale.Index:
		return "is a later backup than this voter's copy"
	case hasAllProofs && wasReplaced(before, d.decoded) && hasDiscardedProof(before, d.decoded):
		return "has unfetched proofs that the cluster lacks since a recovery or a restore"
	}
	return ""
}

// wasReplaced reports whether a recovery or a restore lies between two states of a cluster.
func wasReplaced(before, now *fsm.State) bool {
	restoredMS := func(s *fsm.State) int64 {
		if e := s.LastRestore(); e != nil {
			return e.NowMS
		}
		return 0
	}
	return before.RecoveredMS() != now.RecoveredMS() || restoredMS(before) != restoredMS(now)
}

// hasDiscardedProof reports whether the earlier state has an unfetched proof that the present state lacks, although it
// has not expired. No state records deletions. However, a job that ended before one of the surviving jobs was in the
// restored backup too, so only a deletion explains its absence.
func hasDiscardedProof(before, now *fsm.State) bool {
	var survivedMS int64
	for j := range before.AllJobs() {
		if same, ok := now.Job(j.ID); ok && j.State == fsm.Released && same.State == fsm.Released && same.FinishedMS == j.FinishedMS {
			survivedMS = max(survivedMS, j.FinishedMS)
		}
	}
	expiredMS := now.NowMS() - intendedRetentionMS(before, now)
	for j := range before.AllJobs() {
		present, exists := now.Job(j.ID)
		kept := exists && present.State == fsm.Released
		deleted := !exists && j.FinishedMS < survivedMS
		unfetched := slices.ContainsFunc(j.Subscriptions, func(sub fsm.Subscription) bool { return j.AwaitsFetchBy(sub.Tenant) })
		if unfetched && !kept && !deleted && j.FinishedMS > expiredMS {
			return true
		}
	}
	return false
}

// intendedRetentionMS returns the longer retention of both states, because a recovery may bring back a shorter one.
// If an operator has set the retention since the earlier state, it returns that value.
func intendedRetentionMS(before, now *fsm.State) int64 {
	retentionMS := now.Configuration().RetentionMS
	if slices.ContainsFunc(now.Overrides(), func(o fsm.Override) bool { return o.Key == fsm.RetentionKey && o.AtMS >= before.NowMS() }) {
		return retentionMS
	}
	return max(retentionMS, before.Configuration().RetentionMS)
}

// FillFrom makes the draft take the files that the cluster has lost from the backup that it replaces, which may have
// the last copies. old must stay open until the draft is written.
func (d *Draft) FillFrom(old *File) {
	check := sync.OnceValues(func() (*Report, map[fsm.Digest]*Item) {
		intact := map[fsm.Digest]*Item{}
		report, _ := old.Check(Options{SkipDamaged: true, WithoutProofs: true}) // An unusable backup has nothing to give.
		if report != nil {
			for _, item := range report.Intact {
				intact[item.Digest] = item
			}
		}
		return report, intact
	})
	fromCluster := d.fetch
	d.fetch = func(ctx context.Context, item *Item) ([]byte, error) {
		b, err := fromCluster(ctx, item)
		if b != nil || err != nil {
			return b, err
		}
		if report, intact := check(); intact[item.Digest] != nil {
			b, _ = report.Read(intact[item.Digest]) // After a failure, the item is reported as unavailable.
		}
		return b, nil
	}
}
