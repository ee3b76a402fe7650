package serve

import (
	"context"
	"fmt"
	"net"
	"net/netip"
	"slices"

	"rpp-node/cluster/config"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/network/hosts"
	"rpp-node/cluster/network/identity"
)

// checkReach finds gossip that is confined to this machine although the API is offered to others.
func checkReach(k config.Config) []check {
	l := k.Listen
	api := advertised(l.API, l.AdvertiseAPI)
	if !resolvesTo(api, func(ip netip.Addr) bool { return !ip.IsLoopback() }) {
		return nil
	}
	for _, a := range []struct{ key, address string }{{"listen.gossip", l.Gossip}, {"listen.advertise_gossip", l.AdvertiseGossip}} {
		if !resolvesTo(a.address, netip.Addr.IsLoopback) {
			continue
		}
		x := check{"gossip address", checkFail, fmt.Sprintf(
			"the API is advertised at %s, but %s is the loopback address %s, so other machines cannot gossip with this node; set %[2]s to an address that they can reach, or use --listen",
			api, a.key, a.address)}
		if m, err := datadir.ReadMembership(identity.OS, k.Node.Data); err == nil && m.Role == identity.Worker.String() {
			x.Verdict = checkWarn // a worker can do without gossip
		}
		return []check{x}
	}
	return nil
}

// resolvesTo says whether the host of an address resolves, and only to addresses of one kind.
func resolvesTo(address string, kind func(netip.Addr) bool) bool {
	host, _, _ := net.SplitHostPort(address)
	if host == "" {
		return false
	}
	ips, err := hosts.Resolve(context.Background(), host)
	return err == nil && !slices.ContainsFunc(ips, func(ip netip.Addr) bool { return !kind(ip) })
}
