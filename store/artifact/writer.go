package artifact

import (
	"errors"
	"fmt"
	"sync"

	"github.com/zeebo/blake3"

	"rpp-node/store"
)

// A Writer takes an artifact chunk by chunk, in any order and from several goroutines. It
// must end with Commit or Abort. Until Commit has succeeded, nothing of it is served.
type Writer struct {
	s         *Store
	kind      Kind
	digest    Digest
	sizeBytes int64
	instance  uint64
	storeKey  [8]byte
	key       *dataKey    // of a witness
	tagsOnly  bool        // as in record
	file      *store.File // that the chunks go to, if they go to one in more than one step

	mu     sync.Mutex // guards what follows
	state  []chunkState
	chunks [][32]byte
	hashed int // chunks that hash has seen: the first ones
	hash   *blake3.Hasher
	ended  bool
}

type chunkState uint8

const (
	chunkAbsent chunkState = iota
	chunkBusy
	chunkWritten
)

// NewWriter starts an artifact of which digest and size are known, and reserves space for it.
func (s *Store) NewWriter(kind Kind, d Digest, sizeBytes int64) (*Writer, error) {
	w, err := s.begin(kind, d, sizeBytes)
	if err != nil {
		return nil, err
	}
	w.hash = blake3.New()
	batch := s.db.NewBatch()
	batch.Set(tableIntent.instanceKey(d, w.instance), intent{kind, sizeBytes, s.nowMS()}.encode(d))
	if err := batch.Commit(false); err != nil {
		w.forget()
		return nil, fmt.Errorf("artifact: %w", err)
	}
	if inFile(sizeBytes) {
		if w.file, err = s.db.CreateFile(fileName(d, w.instance)); err != nil {
			w.forget()
			return nil, fmt.Errorf("artifact: %w", err)
		}
	}
	return w, nil
}

// begin makes a writer of which the disk knows nothing yet.
func (s *Store) begin(kind Kind, d Digest, sizeBytes int64) (*Writer, error) {
	if err := kind.admit(sizeBytes); err != nil {
		return nil, err
	}
	if kind == Witness && s.opt.Sealer == nil {
		return nil, fmt.Errorf("artifact: %w", ErrStoreKey)
	}
	if err := s.reserve(kind, sizeBytes); err != nil {
		return nil, err
	}
	count := chunkCount(sizeBytes)
	w := &Writer{
		s: s, kind: kind, digest: d, sizeBytes: sizeBytes,
		state: make([]chunkState, count), chunks: make([][32]byte, count),
	}
	s.mu.Lock()
	w.instance = s.nextInstance
	s.nextInstance++
	s.live[w.instance] = w
	s.mu.Unlock()
	if kind == Witness {
		key, err := s.opt.Sealer.newDataKey(s.opt.Rand, d, w.instance)
		if err != nil {
			w.forget()
			return nil, err
		}
		w.key, w.storeKey = key, s.opt.Sealer.id
	}
	return w, nil
}

// forget ends the writer's hold on the quota.
func (w *Writer) forget() {
	w.s.mu.Lock()
	defer w.s.mu.Unlock()
	delete(w.s.live, w.instance)
	w.s.reserved -= w.sizeBytes
}

// ChunkCount is the number of chunks to write: all of ChunkBytes, but the last.
func (w *Writer) ChunkCount() int { return len(w.state) }

// sealBuffer holds one encrypted chunk.
type sealBuffer [ChunkBytes + tagBytes]byte

// sealBuffers are reused, because the page faults of a new buffer cost almost as much as the encryption.
var sealBuffers = sync.Pool{New: func() any { return new(sealBuffer) }}

// WriteChunk writes chunk i, which no other call may have written. It returns before the
// disk has synced: only Commit promises.
func (w *Writer) WriteChunk(i int, data []byte) error {
	if i < 0 || i >= len(w.state) || len(data) != chunkSize(w.sizeBytes, i) {
		return fmt.Errorf("artifact: %w: %d bytes for chunk %d of %d", ErrChunk, len(data), i, len(w.state))
	}
	if err := w.take(i); err != nil {
		return err
	}
	var sum [32]byte
	if !w.tagsOnly {
		sum = blake3.Sum256(data)
	}
	buffer := sealBuffers.Get().(*sealBuffer)
	err := w.write(i, w.stored(buffer[:0], i, data))
	if err == nil { // a failed write may still be reading the buffer
		sealBuffers.Put(buffer)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if err != nil {
		w.state[i] = chunkAbsent
		return fmt.Errorf("artifact: %w", err)
	}
	w.state[i], w.chunks[i] = chunkWritten, sum
	if i == w.hashed {
		_, _ = w.hash.Write(data)
		w.hashed++
	}
	return nil
}

// write hands a chunk to the disk, as it is stored.
func (w *Writer) write(i int, stored []byte) error {
	if w.file != nil {
		return w.file.WriteAt(stored, chunkOffset(w.kind, i))
	}
	batch := w.s.db.NewBatch()
	setChunk(batch, w.digest, w.instance, i, stored)
	return batch.Commit(false)
}

// take makes this call the one that writes chunk i.
func (w *Writer) take(i int) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case w.ended:
		return fmt.Errorf("artifact: %w", ErrEnded)
	case w.state[i] != chunkAbsent:
		return fmt.Errorf("artifact: %w: chunk %d", ErrChunk, i)
	}
	w.state[i] = chunkBusy
	return nil
}

// stored returns the bytes that the disk gets for a chunk. It encrypts a witness into buffer, which may be nil.
func (w *Writer) stored(buffer []byte, i int, data []byte) []byte {
	if w.key == nil {
		return data
	}
	return w.key.seal(buffer, data, w.digest, w.instance, i, len(w.state))
}

// Commit makes the artifact exist, if the chunks together have the digest that they were
// announced with; else it is as if Abort had been called, and the error is ErrDigest. It
// returns when the disk has synced. The artifact is pinned as by Put.
//
// After a failure of the disk it is unknown whether the artifact exists. It does whole or
// not at all.
func (w *Writer) Commit() error {
	if err := w.end(true); err != nil {
		return err
	}
	sum, err := w.sum()
	if err == nil && sum != w.digest {
		err = fmt.Errorf("artifact: %w: want %v, have %v", ErrDigest, w.digest, sum)
	}
	if err == nil {
		_, err = w.s.sound(w.digest)
	}
	if err != nil {
		return errors.Join(err, w.discard())
	}
	release := w.s.claims.claim(w.digest)
	defer release()
	held, replaced, err := w.s.renew(w.digest, w.kind)
	if held || err != nil {
		return errors.Join(err, w.discard())
	}
	return w.publish(nil, replaced)
}

// Abort drops what was written. After Commit it does nothing.
func (w *Writer) Abort() error {
	if err := w.end(false); err != nil {
		return nil // it has ended already
	}
	return w.discard()
}

// end lets nobody write any more. A writer that is to be complete ends only if it is.
func (w *Writer) end(complete bool) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.ended {
		return fmt.Errorf("artifact: %w", ErrEnded)
	}
	for i, state := range w.state {
		if state == chunkBusy || complete && state != chunkWritten {
			return fmt.Errorf("artifact: %w: chunk %d has not been written", ErrChunk, i)
		}
	}
	w.ended = true
	return nil
}

// sum is the digest of the whole. Chunks that did not come in order are read back.
func (w *Writer) sum() (Digest, error) {
	r := w.record()
	for ; w.hashed < len(w.chunks); w.hashed++ {
		data, err := w.s.chunk(w.digest, r, w.key, w.hashed)
		if err != nil {
			return Digest{}, fmt.Errorf("artifact: %w", err)
		}
		_, _ = w.hash.Write(data)
	}
	return Digest(w.hash.Sum(nil)), nil
}

func (w *Writer) record() *record {
	return &record{
		kind: w.kind, file: inFile(w.sizeBytes), tagsOnly: w.tagsOnly, instance: w.instance, sizeBytes: w.sizeBytes,
		createdMS: w.s.nowMS(), storeKey: w.storeKey, chunks: w.chunks,
	}
}

// publish writes the record, and what belongs to it, in one synced step; only is the
// chunk of an artifact that has just one, if it is not written yet. Chunks in a file are
// synced before. The record that stands in the way, if there is one, goes in the same step.
// The caller has claimed the artifact.
func (w *Writer) publish(only []byte, replaced *record) error {
	d := w.digest
	until, err := w.s.pinnedUntil(d)
	if err != nil {
		return errors.Join(err, w.discard())
	}
	if err := w.finishFile(only); err != nil {
		w.forget() // ClearIncomplete or the next start takes the file away
		return fmt.Errorf("artifact: %w", err)
	}
	batch := w.s.db.NewBatch()
	if replaced != nil {
		deleteInstance(batch, d, replaced.instance)
	}
	if only != nil && !inFile(w.sizeBytes) {
		setChunk(batch, d, w.instance, 0, w.stored(nil, 0, only))
	}
	if w.key != nil {
		batch.Set(tableDataKey.instanceKey(d, w.instance), w.key.wrapped)
	}
	batch.Set(tablePin.key(d), encodePin(max(until, w.s.uploadPin())))
	batch.Set(tableRecord.key(d), w.record().encode(d))
	batch.Delete(tableIntent.instanceKey(d, w.instance))
	w.s.known.add(d)
	err = batch.Commit(true)
	w.s.known.notePut(d)
	w.forget()
	if err != nil {
		// Its chunks and its intent stay as they are: either there is a record now, or
		// ClearIncomplete takes them away.
		return fmt.Errorf("artifact: %w", err)
	}
	w.s.known.setRecorded(d, true)
	w.s.account(w.kind, w.sizeBytes)
	if replaced != nil {
		w.s.account(replaced.kind, -replaced.sizeBytes)
	}
	if replaced != nil && replaced.file {
		return w.s.removeFile(d, replaced.instance)
	}
	return nil
}

// finishFile syncs the chunks that are in a file; only is as publish has it.
func (w *Writer) finishFile(only []byte) error {
	switch {
	case w.file != nil:
		return w.file.Finish()
	case only != nil && inFile(w.sizeBytes):
		return w.s.db.WriteFile(fileName(w.digest, w.instance), w.stored(nil, 0, only))
	}
	return nil
}

// discard deletes what the writer wrote.
func (w *Writer) discard() error {
	defer w.forget()
	if w.file != nil {
		if err := w.file.Close(); err != nil {
			return fmt.Errorf("artifact: %w", err)
		}
	}
	return w.s.clear(w.digest, w.instance)
}
