package worker

import (
	"sync"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
)

// leastMetered is how many bytes a part must send before its rate counts. Fewer bytes may all fit into buffers.
const leastMetered = 12 << 20

// On a slow link, the rate counts earlier: after leastBusy, if leastSlowSends pieces have each waited for slowSend.
// A paused receiver or a short network fault delays only the pieces that are under way, so it does not count as a slow link.
const (
	leastBusy      = 4 * time.Second
	leastSlowSends = 4
	slowSend       = 100 * time.Millisecond
)

// meter measures how fast a part sends to other workers, over all its links together.
type meter struct {
	mu      sync.Mutex
	bytes   int64
	sending int           // calls under way
	since   time.Time     // when the first of them began
	busy    time.Duration // with at least one call under way
	slow    int           // periods of at least slowSend in which no call began or ended
}

// rate is in bytes a second, or 0 if too little was sent.
func (m *meter) rate() float64 {
	m.mu.Lock()
	defer m.mu.Unlock()
	slowLink := m.busy >= leastBusy && m.slow >= leastSlowSends
	if m.bytes < leastMetered && !slowLink || m.busy <= 0 {
		return 0
	}
	return float64(m.bytes) / m.busy.Seconds()
}

// count adds a call that begins (1) or ends (-1), and the bytes that it has sent.
func (m *meter) count(calls, bytes int, now time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.sending > 0 {
		waited := now.Sub(m.since)
		m.busy += waited
		if waited >= slowSend {
			m.slow++
		}
	}
	m.sending, m.since, m.bytes = m.sending+calls, now, m.bytes+int64(bytes)
}

// wrap returns a stream whose large pieces are measured.
func (m *meter) wrap(p PieceStream, now func() time.Time) PieceStream { return metered{p, m, now} }

type metered struct {
	PieceStream
	meter *meter
	now   func() time.Time
}

func (l metered) Send(m *internalv1.Piece) error {
	const largeBytes = 32 << 10
	if len(m.Data) >= largeBytes {
		l.meter.count(1, 0, l.now())
		defer func() { l.meter.count(-1, len(m.Data), l.now()) }()
	}
	return l.PieceStream.Send(m)
}

// meteredLink is a Link whose pieces go through a meter.
type meteredLink struct {
	PieceStream
	link Link
}

func (l meteredLink) Close() { l.link.Close() }
