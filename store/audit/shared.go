package audit

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/zeebo/blake3"

	"rpp-node/store"
)

// These details have the same meaning in every action.
const (
	detailEntry    = "entry"    // the index of the Raft log entry that caused the event
	detailOriginal = "original" // the digest of the record that this record is a copy of
	detailOccurred = "occurred" // the time of the event, if the record is much later
)

// lateMS is the delay from which a record states the time of its event.
const lateMS = 2000

// Shared is an event that several logs record, each log at most once.
type Shared struct {
	Event
	AtMS int64
}

// OfEntry returns the shared event of a Raft log entry.
func OfEntry(index uint64, atMS int64, e Event) Shared {
	return Shared{e.with(detailEntry, strconv.FormatUint(index, 10)), atMS}
}

// Share returns the record's event as other logs record it.
func (r Record) Share() Shared {
	s := Shared{r.without(detailOccurred), r.AtMS}
	if at, err := time.Parse(time.RFC3339Nano, r.value(detailOccurred)); err == nil {
		s.AtMS = at.UnixMilli()
	}
	if r.value(detailEntry) == "" && !r.IsCopy() {
		s.Event = s.with(detailOriginal, r.Digest.String())
	}
	return s
}

// IsCopy reports whether the event was copied from a record that only its node had written.
func (e Event) IsCopy() bool { return e.value(detailOriginal) != "" }

// ID is the same for all records of the event. It covers the content, so a forged event cannot displace a true event.
func (s Shared) ID() Digest { return blake3.Sum256((&Record{Event: s.Event}).body()) }

func (s Shared) recordedAt(ms int64) Event {
	if ms-s.AtMS < lateMS || len(s.Detail) >= MaxDetailCount {
		return s.Event
	}
	return s.with(detailOccurred, time.UnixMilli(s.AtMS).UTC().Format(time.RFC3339Nano))
}

func (e Event) value(key string) string {
	for _, p := range e.Detail {
		if p.Key == key {
			return p.Value
		}
	}
	return ""
}

func (e Event) without(key string) Event {
	e.Detail = slices.DeleteFunc(slices.Clone(e.Detail), func(p Pair) bool { return p.Key == key })
	return e
}

func (e Event) with(key, value string) Event {
	e = e.without(key)
	at, _ := slices.BinarySearchFunc(e.Detail, key, func(p Pair, key string) int { return cmp.Compare(p.Key, key) })
	e.Detail = slices.Insert(e.Detail, at, Pair{key, value})
	return e
}

func sharedKey(id Digest) []byte { return append([]byte{store.KeyspaceAuditShared}, id[:]...) }

// AppendShared is like AppendAll, but skips the events that the log has, or has deleted. It returns ErrEvent only if
// all valid events were written.
func (l *Log) AppendShared(events []Shared) error {
	l.sharing.Lock()
	defer l.sharing.Unlock()
	var list []*waiter
	var invalid error
	deleted, now := l.deletion(), l.now()
	queued := map[Digest]bool{}
	for _, e := range events {
		if err := e.check(); err != nil {
			invalid = err
			continue
		}
		if deleted.covers(e, now) {
			continue
		}
		id := e.ID()
		_, err := l.db.Get(sharedKey(id))
		switch {
		case err == nil || queued[id]:
		case errors.Is(err, store.ErrNotFound) || store.IsCorruption(err): // A second record is better than no record.
			queued[id] = true
			list = append(list, &waiter{shared: &e, turn: make(chan bool, 1)})
		default:
			return fmt.Errorf("audit: %w", err)
		}
	}
	return cmp.Or(l.writeAll(list), invalid)
}

func copiedKey(node [32]byte) []byte { return append([]byte{store.KeyspaceAuditCopied}, node[:]...) }

// Copied returns the record up to which another node's log was copied. It returns zero if that position cannot be
// read, because a second copy adds nothing.
func (l *Log) Copied(node [32]byte) Head {
	b, _ := l.db.Get(copiedKey(node))
	head, _ := decodeHead(b)
	return head
}

// SetCopied stores the position that Copied returns, without a sync.
func (l *Log) SetCopied(node [32]byte, upTo Head) error {
	batch := l.db.NewBatch()
	batch.Set(copiedKey(node), upTo.encode())
	if err := batch.Commit(false); err != nil {
		return fmt.Errorf("audit: %w", err)
	}
	return nil
}
