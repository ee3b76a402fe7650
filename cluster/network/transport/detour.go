package transport

import (
	"context"
	"net"
	"slices"
	"time"
)

// VotersHeader lists the API addresses of the voters, separated by commas, in a voter's answers to users. Clients
// store the list, so they follow the cluster as voters are replaced.
const VotersHeader = "Rpp-Voters"

// RecoveredHeader accompanies VotersHeader if the cluster was recovered from a backup. The original cluster may still be
// running, so a client must not follow such a cluster to new addresses unasked.
const RecoveredHeader = "Rpp-Recovered"

// detourTimeout limits the time to connect to a node that the caller has not named.
const detourTimeout = 2 * time.Second

// LimitDetours wraps dial with a short timeout for all addresses except the named addresses. Behind a load
// balancer the voters' own addresses may never answer, and a call must return to the named addresses in time.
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

// nearestTimeout limits the wait for the first node that answers.
const nearestTimeout = 3 * time.Second

// Nearest moves the first node that answers to the front of the list. Otherwise each node that is down or
// unreachable would delay a call by its timeout.
func (d *Dialer) Nearest(addresses []string) []string {
	if len(addresses) < 2 {
		return addresses
	}
	ctx, cancel := context.WithTimeout(context.Background(), nearestTimeout)
	defer cancel()
	c, first, err := d.DialFirst(ctx, addresses, ProtocolHTTP2, nil)
	if err != nil {
		return addresses // the call itself will report the error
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
