package audit

import (
	"encoding/hex"
	"errors"
	"fmt"
	"strconv"
	"time"

	"rpp-node/store"
)

// ActionPrune is the action of the record that Prune writes.
const ActionPrune = "audit.prune"

// These are the details of that record.
const (
	detailThrough    = "through"    // the sequence of the last deleted record
	detailDigest     = "digest"     // its digest
	detailUntil      = "until"      // its time
	detailUnreadable = "unreadable" // the number of records that were already damaged or missing
)

// Deletion says that a log has deleted its oldest records.
type Deletion struct {
	Through Head  // the last deleted record
	UntilMS int64 // the time of that record
}

// Deletion returns the deletion that a record announces in its own log.
func (r Record) Deletion() (Deletion, bool) {
	if r.Action != ActionPrune || r.IsCopy() {
		return Deletion{}, false
	}
	through, badSequence := strconv.ParseUint(r.value(detailThrough), 10, 64)
	digest, badDigest := hex.DecodeString(r.value(detailDigest))
	until, badTime := time.Parse(time.RFC3339Nano, r.value(detailUntil))
	if errors.Join(badSequence, badDigest, badTime) != nil || len(digest) != len(Digest{}) || through >= r.Sequence {
		return Deletion{}, false
	}
	return Deletion{Head{through, Digest(digest)}, until.UnixMilli()}, true
}

// covers reports whether a shared event may have been deleted, so that it must not be recorded again. A recent event
// never counts, even if a clock was far ahead during the deletion.
func (d Deletion) covers(s Shared, now time.Time) bool {
	return d.Through.Sequence > 0 && s.AtMS <= d.UntilMS+skewMS && s.AtMS < now.UnixMilli()-recentMS
}

// deletionKey holds the position of the latest record of a deletion, encoded as a head.
var deletionKey = []byte{store.KeyspaceAuditHead, 'd'}

// storedDeletion returns the latest deletion. It returns zero if the record cannot be read, and Verify then reports
// the deleted records as missing.
func (l *Log) storedDeletion() Deletion {
	b, _ := l.db.Get(deletionKey)
	at, _ := decodeHead(b)
	r, err := l.read(at.Sequence)
	if err != nil || r.Digest != at.Digest {
		return Deletion{}
	}
	d, _ := r.Deletion()
	return d
}

func (l *Log) deletion() Deletion {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.deleted
}

// First returns the sequence of the oldest record that the log keeps.
func (l *Log) First() uint64 { return l.deletion().Through.Sequence + 1 }

// pruning is a deletion that is ready to be written.
type pruning struct {
	Deletion
	shared     []Digest // the IDs of the deleted shared events
	unreadable int
}

// Prune deletes the records that are older than a time and come before the sequence keep, and reports whether it has
// deleted any. It records the deletion as the event e, in the same synced step. One call deletes a limited number of
// records, so the caller repeats it.
func (l *Log) Prune(before time.Time, keep uint64, e Event) (bool, error) {
	l.pruning.Lock()
	defer l.pruning.Unlock()
	p, err := l.expired(before.UnixMilli(), min(keep, l.Head().Sequence))
	if err != nil || p.Through.Sequence == 0 {
		return false, err
	}
	e.Action = ActionPrune
	e = e.with(detailThrough, strconv.FormatUint(p.Through.Sequence, 10)).with(detailDigest, p.Through.Digest.String())
	e = e.with(detailUntil, time.UnixMilli(p.UntilMS).UTC().Format(time.RFC3339Nano))
	if p.unreadable > 0 {
		e = e.with(detailUnreadable, strconv.Itoa(p.unreadable))
	}
	if err := e.check(); err != nil {
		return false, err
	}
	l.sharing.Lock() // AppendShared must see either an event's ID or its deletion.
	defer l.sharing.Unlock()
	if err := l.writeAll([]*waiter{{event: e, pruning: p, turn: make(chan bool, 1)}}); err != nil {
		return false, err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.deleted = p.Deletion
	return true, nil
}

// expired finds the records to delete. An unreadable record is deleted only together with a later record.
func (l *Log) expired(beforeMS int64, keep uint64) (*pruning, error) {
	p := &pruning{}
	readable, unreadable := 0, 0
	for sequence := l.First(); sequence < keep && readable < maxPruneCount; sequence++ {
		r, err := l.read(sequence)
		switch {
		case errors.Is(err, ErrRecord) || errors.Is(err, ErrNotFound):
			unreadable++
			continue
		case err != nil:
			return nil, fmt.Errorf("audit: %w", err)
		case r.AtMS >= beforeMS:
			return p, nil
		}
		readable++
		p.Deletion, p.unreadable = Deletion{Head{sequence, r.Digest}, r.AtMS}, unreadable
		if r.IsCopy() || r.value(detailEntry) != "" {
			p.shared = append(p.shared, r.Share().ID())
		}
	}
	return p, nil
}

// addTo adds the deletion to the batch that writes its record.
func (p *pruning) addTo(batch *store.Batch, record Head) {
	batch.DeleteRange(recordKey(0), recordKey(p.Through.Sequence+1))
	for _, id := range p.shared {
		batch.Delete(sharedKey(id))
	}
	batch.Set(deletionKey, record.encode())
}
