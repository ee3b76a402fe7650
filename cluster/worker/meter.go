package worker

import (
	"sync"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
)

// meteredBytesMin is how many bytes must be sent before the rate counts. Fewer bytes may all fit into buffers.
const meteredBytesMin = 12 << 20

// On a slow link, the rate counts earlier: after busyTimeMin, if slowSendsMin pieces have each waited for slowSendTime.
// A paused receiver or a short network fault delays only the pieces that are under way, so it does not count as a slow link.
const (
	busyTimeMin  = 4 * time.Second
	slowSendsMin = 4
	slowSendTime = 100 * time.Millisecond
)

// sendMeter measures how fast one participant of a split proof sends to other workers, over all the streams that it
// wraps. The rate is reported to the leader. Only the time in which at least one large Send is under way counts.
type sendMeter struct {
	mu            sync.Mutex
	bytes         int64
	activeSends   int           // calls under way
	since         time.Time     // when a call last began or ended
	busyTime      time.Duration // with at least one call under way
	slowSendCount int           // periods of at least slowSendTime in which no call began or ended
}

// rate returns bytes per second, or 0 if too little was sent.
func (m *sendMeter) rate() float64 {
	m.mu.Lock()
	defer m.mu.Unlock()
	slowLink := m.busyTime >= busyTimeMin && m.slowSendCount >= slowSendsMin
	sentEnough := m.bytes >= meteredBytesMin || slowLink
	if !sentEnough || m.busyTime <= 0 {
		return 0
	}
	return float64(m.bytes) / m.busyTime.Seconds()
}

// record notes that a Send begins (delta is 1) or ends (delta is -1), and adds the bytes that it has sent.
func (m *sendMeter) record(delta, bytes int, now time.Time) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.activeSends > 0 {
		waited := now.Sub(m.since)
		m.busyTime += waited
		if waited >= slowSendTime {
			m.slowSendCount++
		}
	}
	m.activeSends += delta
	m.since = now
	m.bytes += int64(bytes)
}

// wrap returns a stream whose large pieces are measured. A piece is one message of a stream between participants.
func (m *sendMeter) wrap(p PieceStream, now func() time.Time) PieceStream {
	return meteredStream{p, m, now}
}

type meteredStream struct {
	PieceStream
	meter *sendMeter
	now   func() time.Time
}

func (s meteredStream) Send(m *internalv1.Piece) error {
	const largeBytes = 32 << 10
	if len(m.Data) >= largeBytes {
		s.meter.record(1, 0, s.now())
		defer func() { s.meter.record(-1, len(m.Data), s.now()) }()
	}
	return s.PieceStream.Send(m)
}

// meteredLink is a Link whose pieces go through a meter.
type meteredLink struct {
	PieceStream
	link Link
}

func (l meteredLink) Close() { l.link.Close() }
