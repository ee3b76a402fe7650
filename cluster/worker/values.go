package worker

import (
	"context"
	"fmt"
	"io"
	"math"
	"slices"
	"sync"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/state/fsm"
)

// A user's circuit can have gigabytes of preprocessed values (the contents of its fixed columns), which a device needs
// to make the proving key. The cluster stores them in pieces of 16 MiB. When the worker is granted a part (a device's
// work on one job), fetchInputs calls fetchValues to get them, in one of two ways:
//
//   - Normally they are downloaded into a file in memory, while the part's other inputs are fetched. The file stays in
//     the cache Worker.values, so that the next job of that circuit needs no download.
//   - If the kind of key is Streamed, the device reads them straight into the key, so that no other copy exists. No
//     memory is planned for a file then, and nothing is cached.
//
// The cache has no memory budget of its own. A file that no part uses may occupy only the memory that the present parts
// do not need (see trimValues).

// maxIdleValues bounds the memory files of preprocessed values that no part uses.
const maxIdleValues = 4

// largeValues are preprocessed values that come in pieces. They lie in one memory file, which all devices map and
// which outlasts their processes. A circuit can be a secret, so it never reaches a worker's disk.
type largeValues struct {
	pieces fsm.Pieces
	file   *memoryFile

	downloadLock  chan struct{} // holds a token while a part downloads; that part owns receivedCount
	receivedCount int           // the pieces in file; if a downloading part ends, a later part continues from here
}

// fetchValues begins to get the large values of a part's circuit, and returns a function that adds them to the device's
// task. That function waits for the memory file or, for streamed values, only sets Task.DownloadValues.
//
// A part without large values needs memory too, so fetchValues trims the cache for every part.
func (w *Worker) fetchValues(p *part, g *internalv1.Grant) (await func(*Task) error) {
	pieces, size := fsm.Pieces(g.CircuitPieces), g.CircuitValuesBytes
	v, err := w.acquireValues(p, pieces, size)
	if err != nil {
		w.abortFeed(p, err)
	}
	if v == nil { // There is no memory file: acquireValues failed, there are no pieces, or the values are streamed.
		return func(t *Task) error {
			if pieces != "" {
				t.DownloadValues = func(to io.Writer) error { return w.streamValues(p, pieces, size, to) }
			}
			return err
		}
	}
	result := make(chan error, 1)
	w.goroutines.Go(func() { result <- w.downloadValues(p, v) })
	downloaded := sync.OnceValue(func() error { return <-result })
	return func(t *Task) error {
		if err := downloaded(); err != nil {
			return err
		}
		t.ValuesFile, t.ValuesPadding = v.file.File, v.file.padding
		return nil
	}
}

// downloadValues fills the memory file with the pieces that it still lacks.
func (w *Worker) downloadValues(p *part, v *largeValues) error {
	err := v.downloadMissing(p.ctx, func(piece fsm.Digest) ([]byte, error) { return w.downloadPiece(p, piece) })
	if err != nil {
		err = fmt.Errorf("preprocessed values: %w", err)
		w.abortFeed(p, err)
	}
	return err
}

// streamValues downloads the values of a part, and holds only one piece at a time.
func (w *Worker) streamValues(p *part, pieces fsm.Pieces, size uint64, to io.Writer) error {
	for i := range pieces.Count() {
		piece, err := w.downloadPiece(p, pieces.At(i))
		if err != nil {
			return err
		}
		if err := checkPieceSize(piece, size, i); err != nil {
			return err
		}
		if _, err := to.Write(piece); err != nil {
			return err
		}
	}
	return nil
}

func checkPieceSize(piece []byte, valuesBytes uint64, index int) error {
	if want := fsm.PieceSize(valuesBytes, index); uint64(len(piece)) != want {
		return fault.New(fault.CodeCorrupt, "piece %d has %d bytes, but should have %d", index, len(piece), want)
	}
	return nil
}

// abortFeed fails a part whose values cannot be had, if it is still waiting for a feed: a witness that the submitting
// program sends directly to this worker. Waiting would be pointless, because the part cannot be proved anyway.
func (w *Worker) abortFeed(p *part, cause error) {
	w.update(func() {
		witnessPending := !p.witness.complete && p.witness.err == nil
		if p.Attached != nil && p.ctx.Err() == nil && witnessPending {
			w.failFeed(p, cause)
		}
	})
}

// downloadPiece downloads one piece for a part, with retries.
func (w *Worker) downloadPiece(p *part, digest fsm.Digest) (piece []byte, err error) {
	err = w.downloadWithRetry(p, &internalv1.Grant{Job: p.Job[:]}, func(ctx context.Context, current *internalv1.Grant) (err error) {
		piece, err = w.cfg.Circuits.Download(ctx, current, digest)
		return err
	})
	return piece, err
}

// acquireValues finds a part's values in the cache, or adds an empty memory file for them, and sets p.values. It returns
// nil if there are no pieces, or if they are streamed. In every case, it then trims the cache.
func (w *Worker) acquireValues(p *part, pieces fsm.Pieces, size uint64) (*largeValues, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	defer w.trimValues()
	if pieces == "" {
		return nil, nil
	}
	limit := uint64(p.Device.MemoryBytes)
	tooLarge := limit > 0 && size > limit
	if !pieces.Covers(size) || tooLarge {
		return nil, fault.New(fault.CodeField, "grant: %d bytes of preprocessed values do not fit their pieces or the device", size)
	}
	if p.KeyKind().Traits().Streamed {
		return nil, nil
	}
	sameValues := func(v *largeValues) bool { return v.pieces == pieces && v.file.size == int64(size) }
	if at := slices.IndexFunc(w.values, sameValues); at >= 0 {
		p.values = w.values[at]
		w.values = slices.Delete(w.values, at, at+1)
	} else {
		file, err := newMemoryFile(int64(size))
		if err != nil {
			return nil, fmt.Errorf("preprocessed values: %w", err)
		}
		p.values = &largeValues{pieces: pieces, file: file, downloadLock: make(chan struct{}, 1)}
	}
	// The most recently used values come first, so that trimValues prefers to keep them.
	w.values = slices.Insert(w.values, 0, p.values)
	return p.values, nil
}

// trimValues evicts cached files that no part uses. It goes from the most to the least recently used, and keeps a file
// if it fits in what is left of unreservedBytes, up to maxIdleValues files. For example, with 5 GiB unreserved and idle
// files of 3, 4 and 1 GiB, it keeps the first and the last. The caller must hold w.mu.
func (w *Worker) trimValues() {
	if len(w.values) == 0 {
		return
	}
	used := map[*largeValues]bool{}
	for _, p := range w.parts {
		used[p.values] = true
	}
	freeBytes := w.unreservedBytes()
	idleKept := 0
	w.values = slices.DeleteFunc(w.values, func(v *largeValues) (evict bool) {
		if used[v] {
			return false
		}
		fits := idleKept < maxIdleValues && v.file.size <= freeBytes
		if fits {
			idleKept++
			freeBytes -= v.file.size
			return false
		}
		w.goroutines.Go(func() { v.file.Close() }) // Freeing gigabytes is too slow to do while w.mu is held.
		return true
	})
}

// unreservedBytes returns the memory of the devices that no part may need. The needs of a device's parts add up,
// because a waiting part holds its inputs, and an urgent part runs beside a paused part. The caller must hold w.mu.
func (w *Worker) unreservedBytes() (unreserved int64) {
	needs := make([]int64, len(w.state.Devices))
	for p := range w.parts {
		need := min(p.PeakBytes(), p.Device.MemoryBytes)
		if p.Group != nil { // A participant of a split proof can take over the shards of other participants.
			need = p.Device.MemoryBytes
		}
		needs[p.Device.Index] += need
	}
	for i, d := range w.state.Devices {
		if d.MemoryBytes == 0 { // The device has no memory limit.
			return math.MaxInt64
		}
		unreserved += max(d.MemoryBytes-needs[i], 0)
	}
	return unreserved
}

func (w *Worker) closeValues() {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, v := range w.values {
		v.file.Close()
	}
	w.values = nil
}

// downloadMissing downloads the pieces that have not arrived yet.
func (v *largeValues) downloadMissing(ctx context.Context, download func(fsm.Digest) ([]byte, error)) error {
	select {
	case v.downloadLock <- struct{}{}:
		defer func() { <-v.downloadLock }()
	case <-ctx.Done():
		return ctx.Err()
	}
	for ; v.receivedCount < v.pieces.Count(); v.receivedCount++ {
		piece, err := download(v.pieces.At(v.receivedCount))
		if err != nil {
			return err
		}
		if err := v.add(piece); err != nil {
			return err
		}
	}
	return nil
}

// add writes the next piece, and seals the file after the last piece.
func (v *largeValues) add(piece []byte) error {
	if err := checkPieceSize(piece, uint64(v.file.size), v.receivedCount); err != nil {
		return err
	}
	if _, err := v.file.WriteAt(piece, int64(v.receivedCount)*fsm.PieceBytes); err != nil {
		return err
	}
	if v.receivedCount == v.pieces.Count()-1 {
		return v.file.seal()
	}
	return nil
}
