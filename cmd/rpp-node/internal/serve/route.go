package serve

import (
	"context"
	"net"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"

	"rpp-node/cluster/config"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/network/hosts"
	"rpp-node/cluster/network/identity"
)

const (
	// routeFile has the IP address that a node has chosen for itself, because it was given none: docs/formats/member.md.
	routeFile     = "route.txt"
	routeHeader   = "rpp-route-1\n"
	maxRouteBytes = 256
)

// chooseAddress makes a joining node without an address listen on that of its route to the voters, because a machine
// image cannot contain an address. It reports whether the node has chosen. A node beside its voter stays on loopback.
func (f *nodeFlags) chooseAddress(ctx context.Context, l *config.Listen, voters []string) bool {
	omitted := f.omittedKeys()
	if f.Listen != "" || !slices.Contains(omitted, "listen.api") || !slices.Contains(omitted, "listen.gossip") {
		return false
	}
	source, found := hosts.Route(ctx, voters)
	if !found {
		return true // The network may be up by the time of the join. followRoute then corrects the address.
	}
	if source.IsLoopback() {
		return false
	}
	moveTo(l, source)
	return true
}

// keepChoice records that the node has chosen the address in its configuration.
func keepChoice(c config.Config) error {
	host, _, _ := net.SplitHostPort(c.Listen.API)
	return identity.OS.WriteAtomic(filepath.Join(c.Node.Data, routeFile), []byte(routeHeader+host+"\n"), 0o600)
}

// chosenAddress returns the address that a member has chosen for itself, if any.
func chosenAddress(data string) (netip.Addr, bool) {
	text, _, _ := identity.OS.Read(filepath.Join(data, routeFile), maxRouteBytes) // Without the file, the configuration counts.
	line, hasHeader := strings.CutPrefix(string(text), routeHeader)
	chosen, err := netip.ParseAddr(strings.TrimSuffix(line, "\n"))
	return chosen, hasHeader && err == nil
}

// followRoute chooses again if the machine has lost the chosen address, for example through DHCP. It leaves alone an
// address that the operator has configured since.
func followRoute(c *config.Config) {
	chosen, ok := chosenAddress(c.Node.Data)
	host, _, _ := net.SplitHostPort(c.Listen.API)
	if !ok || host != chosen.String() || !chosen.IsLoopback() && hosts.IsOwn(chosen) {
		return
	}
	m, err := datadir.ReadMembership(identity.OS, c.Node.Data)
	if err != nil {
		return // The caller reports a damaged directory.
	}
	peers, _ := datadir.ReadPeers(identity.OS, datadir.Dir(c.Node.Data)) // The node reports a damaged file when it starts.
	source, found := hosts.Route(context.Background(), hosts.Union(peers, m.Voters))
	if found {
		moveTo(&c.Listen, source)
	}
}

func moveTo(l *config.Listen, ip netip.Addr) {
	l.API = withHost(l.API, ip.String())
	l.Gossip = withHost(l.Gossip, ip.String())
}
