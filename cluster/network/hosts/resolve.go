package hosts

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"time"
)

// lookupTimeout bounds the question for a name.
const lookupTimeout = 5 * time.Second

// Resolve finds the IP addresses of a host, IPv4 first and in the same order each time: a
// name server may turn them from answer to answer.
func Resolve(ctx context.Context, host string) ([]netip.Addr, error) {
	if ip, err := netip.ParseAddr(host); err == nil {
		return []netip.Addr{ip.Unmap()}, nil
	}
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	found, err := net.DefaultResolver.LookupNetIP(ctx, "ip", host)
	if err != nil {
		return nil, fmt.Errorf("host %q: %w", host, err)
	}
	for i := range found {
		found[i] = found[i].Unmap()
	}
	slices.SortFunc(found, func(a, b netip.Addr) int {
		return cmp.Or(cmp.Compare(a.BitLen(), b.BitLen()), a.Compare(b))
	})
	return slices.Compact(found), nil
}

// Own finds those of a host's addresses that this machine can listen on.
func Own(ctx context.Context, host string) ([]netip.Addr, error) {
	all, err := Resolve(ctx, host)
	if err != nil || len(all) == 1 {
		return all, err
	}
	var own []netip.Addr
	for _, ip := range all {
		if err = bindable(ip); err == nil {
			own = append(own, ip)
		}
	}
	if len(own) == 0 {
		return nil, fmt.Errorf("host %q: none of its addresses belongs to this machine: %w", host, err)
	}
	return own, nil
}

// IsOwn says whether this machine can listen on an address.
func IsOwn(ip netip.Addr) bool { return bindable(ip) == nil }

func bindable(ip netip.Addr) error {
	p, err := net.ListenPacket("udp", netip.AddrPortFrom(ip, 0).String())
	if err != nil {
		return err
	}
	return p.Close()
}
