package hosts

import (
	"context"
	"net"
	"net/netip"
)

// Route returns the address from which this machine connects to the first of some host:port addresses that it has a
// route to. That is a loopback address if the destination is this machine itself. Route sends no packet to them.
func Route(ctx context.Context, addresses []string) (source netip.Addr, found bool) {
	for _, address := range addresses {
		host, _, _ := net.SplitHostPort(address)
		destinations, _ := Resolve(ctx, host) // A name that cannot be resolved has no route.
		for _, destination := range destinations {
			source, found = sourceFor(destination)
			if found {
				return source, true
			}
		}
	}
	return netip.Addr{}, false
}

func sourceFor(destination netip.Addr) (source netip.Addr, found bool) {
	const anyPort = 9
	c, err := net.DialUDP("udp", nil, net.UDPAddrFromAddrPort(netip.AddrPortFrom(destination, anyPort)))
	if err != nil {
		return netip.Addr{}, false
	}
	defer c.Close()
	source = c.LocalAddr().(*net.UDPAddr).AddrPort().Addr().Unmap()
	if source == destination {
		return netip.AddrFrom4([4]byte{127, 0, 0, 1}), true
	}
	return source, true
}
