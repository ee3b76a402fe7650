package fakenet

import (
	"math/rand/v2"
	"net"
	"slices"
	"sync"
	"time"
)

// Links decides whether a message between two addresses arrives, and how long it takes.
type Links struct {
	mu                 sync.Mutex
	rng                *rand.Rand
	cut                map[[2]string]bool // from, to
	delayMin, delayMax time.Duration
	loss               float64
	bytesPerSecond     int // of each stream; 0 for no limit
}

// NewLinks returns links without delay or loss. Once these are set, they are drawn from a stream of the seed.
func NewLinks(seed, stream uint64) *Links {
	return &Links{rng: rand.New(rand.NewPCG(seed, stream)), cut: map[[2]string]bool{}}
}

// Delay makes each message, and each write to a stream, take between min and max.
func (l *Links) Delay(min, max time.Duration) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.delayMin, l.delayMax = min, max
}

// Loss drops that share of the messages. Streams are not affected.
func (l *Links) Loss(share float64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.loss = share
}

// Rate limits the speed of each stream. A write still returns at once, as it does with a large send buffer.
func (l *Links) Rate(bytesPerSecond int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.bytesPerSecond = bytesPerSecond
}

func (l *Links) sendingTime(bytes int) time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.bytesPerSecond == 0 {
		return 0
	}
	return time.Duration(bytes) * time.Second / time.Duration(l.bytesPerSecond)
}

// Cut stops the traffic from one address to another, in that direction only.
func (l *Links) Cut(from, to string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.cut[[2]string{from, to}] = true
}

// Heal undoes every cut.
func (l *Links) Heal() {
	l.mu.Lock()
	defer l.mu.Unlock()
	clear(l.cut)
}

// Linked reports whether neither direction between two addresses is cut.
func (l *Links) Linked(a, b string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return !l.cut[[2]string{a, b}] && !l.cut[[2]string{b, a}]
}

// Send draws the fate of one message. A write to a stream is not lossy.
func (l *Links) Send(from, to string, lossy bool) (delay time.Duration, arrives bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.cut[[2]string{from, to}] || lossy && l.loss > 0 && l.rng.Float64() < l.loss {
		return 0, false
	}
	if span := l.delayMax - l.delayMin; span > 0 {
		delay = time.Duration(l.rng.Int64N(int64(span)))
	}
	return l.delayMin + delay, true
}

// endpoint is the part of a transport that its network knows.
type endpoint struct {
	address string
	streams chan net.Conn // that others have opened
	dead    bool          // guarded by the network's mu
}

const backlogCount = 16

func newEndpoint(address string) endpoint {
	return endpoint{address: address, streams: make(chan net.Conn, backlogCount)}
}

func (e *endpoint) end() *endpoint { return e }

type transport interface {
	comparable
	end() *endpoint
}

// network connects transports by address.
type network[T transport] struct {
	*Links
	mu    sync.Mutex // never held while anything waits
	nodes map[string]T
}

func newNetwork[T transport](seed uint64) *network[T] {
	return &network[T]{Links: NewLinks(seed, 0), nodes: map[string]T{}}
}

// Partition cuts all links between the given addresses and the other addresses.
func (n *network[T]) Partition(side ...string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for _, a := range side {
		for b := range n.nodes {
			if !slices.Contains(side, b) {
				n.Cut(a, b)
				n.Cut(b, a)
			}
		}
	}
}

// Kill simulates a crash. The transport at an address no longer sends or answers, even during a call or after Heal.
// A new transport may take its address.
func (n *network[T]) Kill(address string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if t, ok := n.nodes[address]; ok {
		t.end().dead = true
	}
}

// route returns the receiver of a message and its delay. The receiver is nil if the message is lost.
func (n *network[T]) route(from T, to string, lossy bool) (T, time.Duration) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if t, ok := n.nodes[to]; ok && !from.end().dead && !t.end().dead {
		if delay, arrives := n.Send(from.end().address, to, lossy); arrives {
			return t, delay
		}
	}
	var none T
	return none, 0
}
