package artifact

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"rpp-node/store"
)

// Plan lists what may be deleted at a time, and why, up to MaxPlanItems. referenced says whether
// a live job, a released proof within retention or a current key needs an artifact; it is asked
// from this call only. Nothing is changed.
func (s *Store) Plan(now time.Time, referenced func(Digest) bool) (CollectionPlan, error) {
	old := now.Add(-s.opt.Grace).UnixMilli()
	var due []Info
	err := s.List(func(info Info) error {
		if info.Created.UnixMilli() <= old && info.PinnedUntil.Before(now) && !referenced(info.Digest) {
			due = append(due, info)
		}
		return nil
	})
	if err != nil {
		return CollectionPlan{}, fmt.Errorf("artifact: planning garbage collection: %w", err)
	}
	plans, err := s.Plans(now, due)
	if len(plans) == 0 {
		return CollectionPlan{CreatedMS: now.UnixMilli()}, err
	}
	return plans[0], nil
}

// Plans returns as many plans as it takes to delete the artifacts in
// due, incomplete ones, and damaged witnesses, and other damaged ones whose grace is
// over. Nothing is changed. Execute skips an artifact that is still pinned: see Unpin.
func (s *Store) Plans(now time.Time, due []Info) ([]CollectionPlan, error) {
	var p CollectionPlan
	old := now.Add(-s.opt.Grace).UnixMilli()
	items, err := s.incomplete()
	if err == nil {
		p.Items = items
		err = s.scan(tableAside, func(d Digest, instance uint64, value []byte) error {
			item := Item{Digest: d, Instance: instance, Reason: SetAside, Kind: Other}
			e, err := decodeEvidence(d, value)
			if r, err := decodeRecord(d, e.record); err == nil {
				item.Kind, item.SizeBytes = r.kind, r.sizeBytes
			}
			// The intact chunks of a damaged witness must not outlive its job, so they get no grace.
			secret, keyErr := s.exists(tableDataKey.instanceKey(d, instance))
			if keyErr != nil || err == nil && e.atMS > old && !secret {
				return keyErr
			}
			p.Items = append(p.Items, item)
			return nil
		})
	}
	for _, info := range due {
		p.Items = append(p.Items, Item{
			Digest: info.Digest, Instance: info.instance, Kind: info.Kind,
			Reason: Unreferenced, SizeBytes: info.SizeBytes,
		})
	}
	if err != nil {
		return nil, fmt.Errorf("artifact: planning garbage collection: %w", err)
	}
	var plans []CollectionPlan
	for items := range slices.Chunk(p.Items, MaxPlanItems) {
		plans = append(plans, CollectionPlan{CreatedMS: now.UnixMilli(), Items: items})
	}
	return plans, nil
}

// Collected is what executing a plan came to.
type Collected struct {
	DeletedCount int
	DeletedBytes int64
	// SkippedCount is what no longer is as the plan saw it: pinned, referenced, replaced
	// or gone meanwhile.
	SkippedCount int
}

// Execute writes the plan down and carries it out: each item is looked at again, then
// deleted in one step. A plan that is interrupted, by ctx or by the end of the process,
// is found by PendingPlan. Plans wait for each other.
//
// It ends by erasing the data keys of the plan's witnesses from all files of the store. Copies
// in free blocks of the disk are as safe as the store key.
func (s *Store) Execute(ctx context.Context, p CollectionPlan, referenced func(Digest) bool) (Collected, error) {
	var done Collected
	select {
	case s.executing <- struct{}{}:
		defer func() { <-s.executing }()
	case <-ctx.Done():
		return done, ctx.Err()
	}
	if len(p.Items) > MaxPlanItems {
		return done, fmt.Errorf("artifact: %w: %d items, but the limit is %d", ErrPlan, len(p.Items), MaxPlanItems)
	}
	if err := s.writePlan(p); err != nil {
		return done, err
	}
	var files []Item
	for _, item := range p.Items {
		if err := ctx.Err(); err != nil {
			return done, errors.Join(err, s.removeFiles(p, files))
		}
		deleted, err := s.collect(item, referenced, &files)
		if err != nil {
			return done, fmt.Errorf("artifact: deleting %v: %w", item.Digest, err)
		}
		if !deleted {
			done.SkippedCount++
			continue
		}
		done.DeletedCount++
		done.DeletedBytes += item.SizeBytes
		if !inFile(item.SizeBytes) {
			s.uncompactedBytes += item.SizeBytes
		}
	}
	if err := s.removeFiles(p, files); err != nil {
		return done, err
	}
	// Skipped items count too, because an interrupted run of the plan may have deleted them. A damaged
	// artifact may be a witness whose record is unreadable.
	if slices.ContainsFunc(p.Items, func(item Item) bool { return item.Kind == Witness || item.Reason == SetAside }) {
		lower, upper := tableDataKey.bounds()
		if err := s.db.Erase(ctx, lower, upper); err != nil {
			return done, fmt.Errorf("artifact: erasing data keys: %w", err)
		}
	}
	batch := s.db.NewBatch()
	batch.Delete([]byte(tablePlan))
	if err := batch.Commit(true); err != nil {
		return done, fmt.Errorf("artifact: completing the garbage collection plan: %w", err)
	}
	return done, s.reclaimSpace(ctx)
}

// reclaimSpace compacts the chunks if many of them have been deleted. Pebble frees their space only in a compaction, and
// starts none in a store that gets few writes.
func (s *Store) reclaimSpace(ctx context.Context) error {
	if s.uncompactedBytes < max(uncompactedBytesMin, s.Usage().HeldBytes/uncompactedParts) {
		return nil
	}
	s.uncompactedBytes = 0
	lower, upper := tableChunk.bounds()
	if err := s.db.Erase(ctx, lower, upper); err != nil {
		return fmt.Errorf("artifact: reclaiming the space of deleted artifacts: %w", err)
	}
	return nil
}

func (s *Store) writePlan(p CollectionPlan) error {
	batch := s.db.NewBatch()
	batch.Set([]byte(tablePlan), p.Encode())
	if err := batch.Commit(true); err != nil {
		return fmt.Errorf("artifact: saving the garbage collection plan: %w", err)
	}
	return nil
}

// removeFiles deletes the files of artifacts whose records a plan has deleted. A file must outlive
// its record, so the store is synced first: once for the whole plan, which makes deleting much
// faster than storing. New removes the files that a crash leaves behind.
func (s *Store) removeFiles(p CollectionPlan, files []Item) error {
	if len(files) == 0 {
		return nil
	}
	if err := s.writePlan(p); err != nil {
		return err
	}
	for _, f := range files {
		if err := s.removeFile(f.Digest, f.Instance); err != nil {
			return err
		}
	}
	return nil
}

// collect deletes one item, if it is still as the plan saw it. If the artifact has a file, collect
// adds the item to files and leaves the file to removeFiles.
func (s *Store) collect(item Item, referenced func(Digest) bool, files *[]Item) (bool, error) {
	release := s.claims.claim(item.Digest)
	defer release()
	switch item.Reason {
	case Incomplete:
		if there, err := s.exists(tableIntent.instanceKey(item.Digest, item.Instance)); !there || err != nil {
			return false, err
		}
		if s.isLive(item.Instance) {
			return false, nil
		}
		return true, s.clear(item.Digest, item.Instance)
	case SetAside:
		return s.collectAside(item)
	}
	r, err := s.record(item.Digest)
	if errors.Is(err, ErrNotFound) || errors.As(err, new(*damage)) {
		return false, nil
	}
	if err != nil || r.instance != item.Instance {
		return false, err
	}
	until, err := s.pinnedUntil(item.Digest)
	if err != nil || until >= s.nowMS() || referenced(item.Digest) {
		return false, err
	}
	if r.file {
		*files = append(*files, item)
	}
	return true, s.removeRecord(item.Digest, r, false)
}

func (s *Store) collectAside(item Item) (bool, error) {
	d := item.Digest
	there, err := s.exists(tableAside.instanceKey(d, item.Instance))
	if !there || err != nil {
		return false, err
	}
	replaced, err := s.exists(tableRecord.key(d))
	if err != nil {
		return false, err
	}
	batch := s.db.NewBatch()
	deleteInstance(batch, d, item.Instance)
	batch.Delete(tableAside.instanceKey(d, item.Instance))
	if !replaced {
		batch.Delete(tablePin.key(d))
	}
	if err := batch.Commit(true); err != nil {
		return true, err
	}
	if !replaced {
		s.known.remove(d)
	}
	return true, s.removeFile(d, item.Instance)
}

func (s *Store) exists(key []byte) (bool, error) {
	_, err := s.db.Get(key)
	if errors.Is(err, store.ErrNotFound) {
		return false, nil
	}
	return err == nil || store.IsCorruption(err), ignoreCorruption(err)
}

func ignoreCorruption(err error) error {
	if store.IsCorruption(err) {
		return nil
	}
	return err
}
