package transport

import (
	"net"
	"sync"
	"time"
)

// recordBytes is a full record of TLS 1.3: header, text, its type, the cipher's tag.
const recordBytes = 5 + 16<<10 + 1 + 16

// wire lies below TLS and sends together what one Write makes: crypto/tls gives each
// record to the network by itself, and for a proof these calls cost more than its
// encryption.
//
// TLS does not say where a Write ends, but only its last record can be less than full. So
// a full one waits for the next. When the last is full as well, the deadline tells:
// net/http sets one before it writes and lifts it after (WriteByteTimeout). No byte
// depends on that, though: what waits is sent after heldMax in any case.
type wire struct {
	net.Conn

	mu    sync.Mutex
	held  *heldRecords // under mu; nil when nothing waits
	count int          // under mu; bytes in held
	late  *time.Timer  // under mu; sends held, nil until it was first needed
	err   error        // under mu; of sending held, when its writer had gone on
}

type heldRecords [heldCount * recordBytes]byte

// Only a connection that is writing has one.
var heldPool = sync.Pool{New: func() any { return new(heldRecords) }}

func (w *wire) Write(p []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	full := len(p) == recordBytes
	if w.held == nil && !full || len(p) > recordBytes {
		if err := w.flush(); err != nil {
			return 0, err
		}
		return w.Conn.Write(p)
	}
	if w.held == nil {
		w.hold()
	}
	w.count += copy(w.held[w.count:], p)
	if !full || w.count == len(w.held) {
		if err := w.flush(); err != nil {
			return 0, err
		}
	}
	return len(p), nil
}

func (w *wire) hold() {
	w.held = heldPool.Get().(*heldRecords)
	if w.late != nil {
		w.late.Reset(heldMax)
		return
	}
	w.late = time.AfterFunc(heldMax, func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.flush()
	})
}

// flush sends what waits. After an error nothing is sent any more: records would be
// missing.
func (w *wire) flush() error {
	if w.held == nil {
		return w.err
	}
	w.late.Stop()
	if w.err == nil {
		_, w.err = w.Conn.Write(w.held[:w.count])
	}
	heldPool.Put(w.held)
	w.held, w.count = nil, 0
	return w.err
}

// SetWriteDeadline sends what waits before it lifts a deadline, which was meant for that.
func (w *wire) SetWriteDeadline(t time.Time) error {
	if t.IsZero() {
		w.mu.Lock()
		w.flush()
		w.mu.Unlock()
	}
	return w.Conn.SetWriteDeadline(t)
}
