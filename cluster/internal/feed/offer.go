package feed

import (
	"context"
	"net"
	"sync"
	"time"

	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
)

const (
	// maxOffered bounds the feeds that one worker offers at a time. Each takes one of the
	// connections that a voter allows the worker, and the worker's session needs some too.
	maxOffered = 16
	// offerPause is the time between the end of an offer and the next offer to the same voter.
	offerPause = 500 * time.Millisecond
)

// Offers makes a worker reachable through the voters. The worker opens the connections, so it need
// not accept any.
type Offers struct {
	dialer *transport.Dialer
	voters func() []string
	accept func(net.Conn)
	slots  chan struct{}
}

// NewOffers returns the Offers of a worker. voters lists the addresses of the voters. accept takes
// over each connection on which a caller is about to begin its TLS handshake.
func NewOffers(d *transport.Dialer, voters func() []string, accept func(net.Conn)) *Offers {
	return &Offers{dialer: d, voters: voters, accept: accept, slots: make(chan struct{}, maxOffered)}
}

// Offer keeps an offer with every voter until ctx ends. Connections that were passed to accept stay open.
func (o *Offers) Offer(ctx context.Context, t Terms) {
	select {
	case o.slots <- struct{}{}:
		defer func() { <-o.slots }()
	case <-ctx.Done():
		return
	}
	var offers sync.WaitGroup
	for _, address := range o.voters() {
		offers.Go(func() {
			for ctx.Err() == nil {
				o.offerTo(ctx, address, t)
				select {
				case <-time.After(offerPause):
				case <-ctx.Done():
				}
			}
		})
	}
	offers.Wait()
}

// offerTo waits at one voter for one caller. A failure is not reported, because most feeds need no
// relay, and a caller that needs one reports its own error.
func (o *Offers) offerTo(ctx context.Context, address string, t Terms) {
	c, err := o.dialer.Dial(ctx, address, transport.ProtocolFeedRelay, transport.WantRole(identity.Voter))
	if err != nil {
		return
	}
	c = transport.Tunnel(c)
	stop := context.AfterFunc(ctx, func() { c.Close() })
	if err = writeOffer(c, t); err == nil {
		err = errorOf(await(c))
	}
	if stop() && err == nil && write(c, answerYes) == nil {
		o.accept(c)
		return
	}
	c.Close()
}
