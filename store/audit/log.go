package audit

import (
	"cmp"
	"encoding/binary"
	"errors"
	"fmt"
	"sync"
	"time"

	"rpp-node/store"
)

// Head names the last record of a log; it is zero in an empty one. Kept elsewhere, it is
// an anchor.
type Head struct {
	Sequence uint64
	Digest   Digest
}

// Log is the audit log of one node. It is safe for concurrent use.
type Log struct {
	db  *store.DB
	now func() time.Time

	sharing sync.Mutex // held during AppendShared
	pruning sync.Mutex // held during Prune; taken before sharing

	mu      sync.Mutex // guards what follows
	queue   []*waiter
	writing bool // one of the callers of Append writes, or has been told to
	head    Head
	lastMS  int64
	deleted Deletion
	broken  error // why nothing is appended any more
}

// waiter is a call of Append.
type waiter struct {
	event   Event
	shared  *Shared  // nil unless the event is shared
	pruning *pruning // nil unless the event is a deletion
	record  Record
	err     error
	turn    chan bool // true: write for those who wait; false: it is done
}

// New opens the log of a store. Damage at its end is ErrBroken, with a log that can be
// read and verified, but not appended to.
func New(db *store.DB, now func() time.Time) (*Log, error) {
	l := &Log{db: db, now: now}
	err := l.recover()
	if errors.Is(err, ErrRecord) {
		l.broken = fmt.Errorf("audit: %w: %w", ErrBroken, err)
		return l, l.broken
	}
	if err != nil {
		return nil, fmt.Errorf("audit: %w", err)
	}
	return l, nil
}

// recover finds the last record, which must be the one that the head names.
func (l *Log) recover() error {
	head, err := l.storedHead()
	if err != nil {
		return err
	}
	if head.Sequence > 0 {
		last, err := l.read(head.Sequence)
		if err != nil {
			return fmt.Errorf("%w: last record: %w", ErrRecord, err)
		}
		if last.Digest != head.Digest {
			return fmt.Errorf("%w: the digest in the head does not match record %d", ErrRecord, head.Sequence)
		}
		l.lastMS = last.AtMS
	}
	l.head = head
	l.deleted = l.storedDeletion()
	lower, upper := recordKey(head.Sequence+1), tableEnd()
	return l.db.Scan(lower, upper, func(key, _ []byte) error {
		return fmt.Errorf("%w: there are records after the head, which is record %d", ErrRecord, head.Sequence)
	})
}

func recordKey(sequence uint64) []byte {
	return binary.BigEndian.AppendUint64([]byte{store.KeyspaceAudit}, sequence)
}

// sequenceOf reads the sequence back from a key.
func sequenceOf(key []byte) (uint64, error) {
	if len(key) != 1+8 {
		return 0, fmt.Errorf("%w: key of %d bytes", ErrRecord, len(key))
	}
	return binary.BigEndian.Uint64(key[1:]), nil
}

func tableEnd() []byte { return store.PrefixEnd([]byte{store.KeyspaceAudit}) }

var headKey = []byte{store.KeyspaceAuditHead}

const (
	headVersion = 1
	headBytes   = 1 + 8 + 32
)

func (h Head) encode() []byte {
	b := binary.LittleEndian.AppendUint64([]byte{headVersion}, h.Sequence)
	return append(b, h.Digest[:]...)
}

func decodeHead(b []byte) (Head, error) {
	if len(b) != headBytes || b[0] != headVersion {
		return Head{}, fmt.Errorf("%w: head of %d bytes", ErrRecord, len(b))
	}
	h := Head{binary.LittleEndian.Uint64(b[1:]), Digest(b[9:])}
	if h.Sequence == 0 {
		return Head{}, fmt.Errorf("%w: head 0", ErrRecord)
	}
	return h, nil
}

func (l *Log) storedHead() (Head, error) {
	b, err := l.db.Get(headKey)
	switch {
	case errors.Is(err, store.ErrNotFound):
		return Head{}, nil
	case store.IsCorruption(err):
		return Head{}, fmt.Errorf("%w: head: %w", ErrRecord, err)
	case err != nil:
		return Head{}, err
	}
	return decodeHead(b)
}

// read answers with a sound record in its place.
func (l *Log) read(sequence uint64) (Record, error) {
	b, err := l.db.Get(recordKey(sequence))
	switch {
	case errors.Is(err, store.ErrNotFound):
		return Record{}, fmt.Errorf("%w: %d", ErrNotFound, sequence)
	case store.IsCorruption(err):
		return Record{}, fmt.Errorf("%w: %d: %w", ErrRecord, sequence, err)
	case err != nil:
		return Record{}, err
	}
	r, err := decodeRecord(b)
	if err == nil && r.Sequence != sequence {
		err = fmt.Errorf("%w: record %d is stored at position %d", ErrRecord, r.Sequence, sequence)
	}
	return r, err
}

// Head names the last record.
func (l *Log) Head() Head {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.head
}

// Append adds an event to the log and answers with its record when the disk has synced.
// An invalid event is ErrEvent and changes nothing. After a failure of the disk nobody
// knows whether the record is there; the log is ErrBroken until it is opened again.
func (l *Log) Append(e Event) (Record, error) {
	if err := e.check(); err != nil {
		return Record{}, err
	}
	w := &waiter{event: e, turn: make(chan bool, 1)}
	l.enqueue(w)
	l.await(w)
	return w.record, w.err
}

// AppendAll adds events in their order, with one sync for up to maxGroup of them. It answers
// with the first error; an invalid event is left out.
func (l *Log) AppendAll(events []Event) (err error) {
	var list []*waiter
	for _, e := range events {
		if invalid := e.check(); invalid != nil {
			err = cmp.Or(err, invalid)
			continue
		}
		list = append(list, &waiter{event: e, turn: make(chan bool, 1)})
	}
	return cmp.Or(err, l.writeAll(list))
}

func (l *Log) writeAll(list []*waiter) (err error) {
	l.enqueue(list...)
	for _, w := range list {
		l.await(w)
		err = cmp.Or(err, w.err)
	}
	return err
}

// enqueue has events written after those that wait. If nobody writes, the first of them is
// told to.
func (l *Log) enqueue(list ...*waiter) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.queue = append(l.queue, list...)
	if !l.writing && len(list) > 0 {
		l.writing = true
		list[0].turn <- true
	}
}

// await returns when an event is written, if need be by this call.
func (l *Log) await(w *waiter) {
	if write := <-w.turn; write {
		l.writeGroup()
	}
}

// writeGroup writes the events that wait, up to maxGroup, in one synced step. Its caller's
// own is the first of them. Then it lets the next caller write, if there is one.
func (l *Log) writeGroup() {
	l.mu.Lock()
	group := l.queue[:min(len(l.queue), maxGroup)]
	l.queue = l.queue[len(group):]
	head, lastMS, err := l.head, l.lastMS, l.broken
	l.mu.Unlock()

	if err == nil {
		head, lastMS, err = l.write(group, head, lastMS)
	}

	l.mu.Lock()
	l.head, l.lastMS, l.broken = head, lastMS, err
	l.writing = len(l.queue) > 0
	if l.writing {
		l.queue[0].turn <- true
	}
	l.mu.Unlock()
	for _, w := range group {
		if err != nil {
			w.record, w.err = Record{}, err
		}
	}
	for _, w := range group[1:] {
		w.turn <- false
	}
}

func (l *Log) write(group []*waiter, head Head, lastMS int64) (Head, int64, error) {
	batch := l.db.NewBatch()
	next, nextMS := head, lastMS
	for _, w := range group {
		if w.shared == nil {
			nextMS = max(nextMS, l.now().UnixMilli())
		} else {
			nextMS = max(nextMS, min(w.shared.AtMS, l.now().UnixMilli()))
			w.event = w.shared.recordedAt(nextMS)
			batch.Set(sharedKey(w.shared.ID()), nil)
		}
		w.record = Record{Sequence: next.Sequence + 1, AtMS: nextMS, Previous: next.Digest, Event: w.event}
		batch.Set(recordKey(w.record.Sequence), w.record.seal())
		next = Head{w.record.Sequence, w.record.Digest}
		if w.pruning != nil {
			w.pruning.addTo(batch, next)
		}
	}
	batch.Set(headKey, next.encode())
	if err := batch.Commit(true); err != nil {
		return head, lastMS, fmt.Errorf("audit: %w: %w", ErrBroken, err)
	}
	return next, nextMS, nil
}

// Scan answers with up to limit records, MaxScanCount at most, from a sequence on, or from First. It
// stops with an error at a record that is damaged or missing.
func (l *Log) Scan(from uint64, limit int) ([]Record, error) {
	limit = min(limit, MaxScanCount)
	head := l.Head()
	var out []Record
	for sequence := max(from, l.First()); sequence <= head.Sequence && len(out) < limit; sequence++ {
		r, err := l.read(sequence)
		if err != nil {
			return out, fmt.Errorf("audit: %w", err)
		}
		out = append(out, r)
	}
	return out, nil
}
