package backup

import (
	"context"
	"sync"

	"rpp-node/cluster/fsm"
	"rpp-node/cluster/raft"
)

// WhyNotReplace says why the draft is no substitute for an existing backup, in words that continue a sentence about
// that backup. It returns an empty string if the draft may replace it.
func (d *Draft) WhyNotReplace(old *File) string {
	hasAllProofs := old.contents == raft.AllFiles || old.contents == raft.Unannounced && old.HasProofs
	if hasAllProofs && d.state.Contents != raft.AllFiles {
		return "has proofs that the new backup leaves out"
	}
	before, err := decodeState(old.State)
	switch {
	case err != nil || d.decoded == nil: // A state of a later release cannot be compared.
		return ""
	case !before.SameCluster(d.decoded, nil):
		return "is a backup of another cluster"
	case d.Stale != nil && old.Term > d.Stale.Term, d.Stale != nil && old.Term == d.Stale.Term && old.Index > d.Stale.Index:
		return "is a later backup than this voter's copy"
	}
	return ""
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
