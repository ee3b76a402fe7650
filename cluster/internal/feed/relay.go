package feed

import (
	"context"
	"math"
	"net"
	"slices"
	"sync"
	"time"

	"rpp-node/cluster/internal/base/share"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
)

const (
	// maxRelays bounds the callers that one voter serves at a time, and maxRelaysPerTenant those of
	// one tenant. Each takes about 200 KiB of buffers.
	maxRelays          = 128
	maxRelaysPerTenant = 16
	// offerWait is how long a caller waits for the worker's offer, which may still be on its way.
	offerWait = time.Second
)

// Relay is a voter's part of a feed: it joins a caller's connection to a worker's. It needs no
// replicated state, because the worker's offer says who may feed.
type Relay struct {
	mu      sync.Mutex    // guards the rest
	offers  []*offer      // bounded by the listener's limits on connections
	changed chan struct{} // closed when an offer is added
	callers share.Pool    // by tenant
}

// offer is a worker's connection that waits for a caller.
type offer struct {
	Terms
	worker identity.NodeID
	conn   net.Conn
	// confirmed gets the result of the worker's only read. After that, a caller that has taken the
	// offer owns the connection.
	confirmed chan error
}

// NewRelay returns a relay without offers.
func NewRelay() *Relay {
	return &Relay{changed: make(chan struct{}), callers: share.Pool{Size: maxRelays, Spare: maxRelays / 4}}
}

// Serve serves a connection that negotiated transport.ProtocolFeedRelay, and owns it. The peer is a
// worker if it has a node's certificate, and a caller otherwise. Serve returns soon after ctx ends.
func (r *Relay) Serve(ctx context.Context, c net.Conn, peer identity.Identity) {
	c = transport.Tunnel(c)
	defer context.AfterFunc(ctx, func() { c.Close() })()
	if peer.Role.Node() {
		r.serveWorker(c, peer.ID)
	} else {
		r.serveCaller(ctx, c, peer)
	}
}

func writeOffer(c net.Conn, t Terms) error {
	feeders := t.Feeders[:min(len(t.Feeders), math.MaxUint8)]
	return write(c, offerHead{t.Job, t.Fence, uint8(len(feeders))}, feeders)
}

func readOffer(c net.Conn) (Terms, error) {
	var head offerHead
	if err := read(c, &head); err != nil {
		return Terms{}, err
	}
	t := Terms{Job: head.Job, Fence: head.Fence, Feeders: make([]identity.NodeID, head.Feeders)}
	return t, read(c, t.Feeders)
}

// serveWorker keeps an offer until the worker withdraws it, or confirms it to a caller.
func (r *Relay) serveWorker(c net.Conn, worker identity.NodeID) {
	t, err := readOffer(c)
	if err != nil {
		c.Close()
		return
	}
	o := &offer{Terms: t, worker: worker, conn: c, confirmed: make(chan error, 1)}
	r.mu.Lock()
	r.offers = append(r.offers, o)
	close(r.changed)
	r.changed = make(chan struct{})
	r.mu.Unlock()

	o.confirmed <- errorOf(await(c))
	if untaken, _ := r.remove(func(other *offer) bool { return other == o }); untaken != nil {
		c.Close()
	}
}

// remove takes out the first offer that matches. The channel is closed when another is added.
func (r *Relay) remove(matches func(*offer) bool) (*offer, <-chan struct{}) {
	r.mu.Lock()
	defer r.mu.Unlock()
	i := slices.IndexFunc(r.offers, matches)
	if i < 0 {
		return nil, r.changed
	}
	o := r.offers[i]
	r.offers = slices.Delete(r.offers, i, i+1)
	return o, r.changed
}

func (r *Relay) serveCaller(ctx context.Context, c net.Conn, caller identity.Identity) {
	defer c.Close()
	var asked call
	if read(c, &asked) != nil {
		return
	}
	if !r.enter(caller.Tenant) {
		_ = write(c, answerBusy) // the connection ends in any case
		return
	}
	defer r.leave(caller.Tenant)
	// Every mismatch gets the same answer after the same time, so that a caller learns nothing about
	// the jobs of other callers.
	o := r.find(ctx, caller.ID, asked)
	if o == nil {
		_ = write(c, answerNotWaiting) // as above
		return
	}
	defer o.conn.Close()
	if o.confirm(ctx) && write(c, answerYes) == nil {
		transport.Splice(ctx, c, o.conn)
	}
}

func (r *Relay) enter(tenant string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.callers.Held(tenant) < maxRelaysPerTenant && r.callers.Take(tenant, 1)
}

func (r *Relay) leave(tenant string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.callers.Release(tenant, 1)
}

// find takes the offer that admits a caller, or returns nil after offerWait.
func (r *Relay) find(ctx context.Context, caller identity.NodeID, asked call) *offer {
	ctx, cancel := context.WithTimeout(ctx, offerWait)
	defer cancel()
	for {
		o, changed := r.remove(func(o *offer) bool { return o.worker == asked.Worker && o.Admit(caller, asked.Job, asked.Fence) })
		if o != nil {
			return o
		}
		select {
		case <-changed:
		case <-ctx.Done():
			return nil
		}
	}
}

// confirm tells the worker that a caller has come, and reports whether the worker still waits.
func (o *offer) confirm(ctx context.Context) bool {
	ctx, cancel := context.WithTimeout(ctx, messageTimeout)
	defer cancel()
	defer context.AfterFunc(ctx, func() { o.conn.Close() })()
	return write(o.conn, answerYes) == nil && <-o.confirmed == nil
}
