package transport

import (
	"context"
	"net"
	"slices"
	"time"
)

// VotersHeader lists the API addresses of the voters, separated by commas, in a voter's
// answers to people. Clients store the list, so they follow the cluster as voters are replaced.
const VotersHeader = "Rpp-Voters"

// detourTimeout bounds the connecting to a node that the caller has not named.
const detourTimeout = 2 * time.Second

// LimitDetours gives up soon on addresses other than the named ones. Behind a load balancer the
// voters' own addresses may never answer, and a call must come back to the named ones in time.
func LimitDetours(named []string, dial func(context.Context, string) (net.Conn, error)) func(context.Context, string) (net.Conn, error) {
	return func(ctx context.Context, address string) (net.Conn, error) {
		if !slices.Contains(named, address) {
			var cancel context.CancelFunc
			ctx, cancel = context.WithTimeout(ctx, detourTimeout)
			defer cancel()
		}
		return dial(ctx, address)
	}
}

// nearestTimeout is how long all nodes together may take to answer at all.
const nearestTimeout = 3 * time.Second

// Nearest puts the first node that answers before the others: what is down, or gone without a
// trace, would otherwise cost its timeout.
func (d *Dialer) Nearest(addresses []string) []string {
	if len(addresses) < 2 {
		return addresses
	}
	ctx, cancel := context.WithTimeout(context.Background(), nearestTimeout)
	defer cancel()
	c, first, err := d.DialFirst(ctx, addresses, ProtocolHTTP2, nil)
	if err != nil {
		return addresses // the call will say what is the matter
	}
	c.Close()
	list := []string{first}
	for _, a := range addresses {
		if !slices.Contains(list, a) {
			list = append(list, a)
		}
	}
	return list
}
