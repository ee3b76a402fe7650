package gossip

import (
	"context"
	"net"
	"net/netip"
	"slices"
	"time"

	"github.com/hashicorp/memberlist"

	"rpp-node/cluster/network/hosts"
)

// memberlist spreads an IP address, and fixes it when it is created. An advertised name may
// resolve to a former address of this node for a while, or not yet at all, so the name is
// resolved again and again, and a new memberlist takes over when the answer changes.

// The pauses between two lookups, in probe intervals.
const (
	doubtfulRounds = 3  // the name does not resolve to an address of this machine
	settledRounds  = 15 // it does
)

// generation is the transport as one memberlist sees it. The sockets outlive that memberlist.
type generation struct {
	memberlist.Transport
	at netip.AddrPort
}

func (g generation) FinalAdvertiseAddr(string, int) (net.IP, int, error) {
	return g.at.Addr().AsSlice(), int(g.at.Port()), nil
}

func (generation) Shutdown() error { return nil }

// create starts a memberlist that advertises an address.
func (g *Gossip) create(at netip.AddrPort) (*memberlist.Memberlist, error) {
	conf := g.conf.library(g.del, g.ring, generation{g.trans, at})
	if err := conf.IPAllowed(at.Addr().AsSlice()); err != nil {
		return nil, err // memberlist would not find itself
	}
	return memberlist.Create(conf)
}

// advertisedName is the host of Config.Advertise, or empty if that is no name.
func (c *Config) advertisedName() string {
	host, _, _ := net.SplitHostPort(c.Advertise)
	if _, err := netip.ParseAddr(host); err == nil {
		return ""
	}
	return host
}

// firstAddress is the address to begin with, and whether it needs no second look soon.
func (g *Gossip) firstAddress() (at netip.AddrPort, settled bool, err error) {
	host, port := "", 0
	if g.conf.Advertise != "" {
		if host, port, err = splitAddress(g.conf.Advertise); err != nil {
			return at, false, err
		}
	}
	if g.conf.advertisedName() == "" {
		at, err = g.transportAddress(host, port)
		return at, true, err
	}
	ip, own, err := g.resolve(context.Background(), netip.Addr{})
	if err != nil {
		ip = netip.AddrFrom4([4]byte{127, 0, 0, 1})
		if bound, err := g.transportAddress("", 0); err == nil {
			ip = bound.Addr()
		}
		g.conf.Log.Warn("the advertised name does not resolve; gossip uses a local address until it does", "name", host, "address", ip, "error", err)
	} else if !own {
		g.conf.Log.Warn("the advertised name resolves to no address of this machine: the DNS record is stale, or the node is behind NAT; the name will be resolved again", "name", host, "address", ip)
	}
	return netip.AddrPortFrom(ip, uint16(port)), own, nil
}

// transportAddress has the transport complete an address; without a host it is the bound one.
func (g *Gossip) transportAddress(host string, port int) (netip.AddrPort, error) {
	raw, port, err := g.trans.FinalAdvertiseAddr(host, port)
	ip, _ := netip.AddrFromSlice(raw)
	return netip.AddrPortFrom(ip.Unmap(), uint16(port)), err
}

// resolve chooses among the addresses of the advertised name. It prefers those of this machine,
// and then the current one.
func (g *Gossip) resolve(ctx context.Context, current netip.Addr) (ip netip.Addr, own bool, err error) {
	all, err := g.conf.Resolve(ctx, g.conf.advertisedName())
	if err != nil {
		return ip, false, err
	}
	if local := slices.DeleteFunc(slices.Clone(all), func(ip netip.Addr) bool { return !hosts.IsOwn(ip) }); len(local) > 0 {
		all, own = local, true
	}
	return all[max(slices.Index(all, current), 0)], own, nil
}

// followName keeps the advertised address in step with the name.
func (g *Gossip) followName(ctx context.Context, at netip.AddrPort, settled bool) {
	for {
		rounds := time.Duration(doubtfulRounds)
		if settled {
			rounds = settledRounds
		}
		select {
		case <-time.After(rounds * g.conf.ProbeInterval):
		case <-ctx.Done():
			return
		}
		ip, own, err := g.resolve(ctx, at.Addr())
		if err != nil {
			g.conf.Log.Debug("the advertised name does not resolve", "error", err)
			continue
		}
		if settled = own; ip == at.Addr() {
			continue
		}
		next := netip.AddrPortFrom(ip, at.Port())
		if err := g.call(context.WithoutCancel(ctx), func() error { return g.move(next) }); err != nil {
			g.conf.Log.Warn("the advertised name has a new address that gossip cannot use", "name", g.conf.advertisedName(), "address", ip, "error", err)
			continue
		}
		g.conf.Log.Warn("the advertised name has a new address, which gossip now uses", "name", g.conf.advertisedName(), "address", ip, "former", at.Addr())
		at = next
	}
}

// move replaces the memberlist. The others accept a new address only from a member that has
// left or died, so the old memberlist leaves first.
func (g *Gossip) move(to netip.AddrPort) error {
	if err := g.conf.library(g.del, g.ring, nil).IPAllowed(to.Addr().AsSlice()); err != nil {
		return err
	}
	if replaced, err := g.replaceList(to); !replaced {
		return err
	}
	others := slices.DeleteFunc(g.table.list(), func(m Member) bool { return m.Name == g.conf.Name || !m.up() })
	for _, m := range others[:min(len(others), rejoinCountMax)] {
		if _, err := g.list.Load().Join([]string{m.Address}); err == nil {
			break
		}
	}
	// The new memberlist will never report the death of a member that it has not heard of.
	known := g.list.Load().Members()
	for _, m := range others {
		if !slices.ContainsFunc(known, func(n *memberlist.Node) bool { return n.Name == m.Name }) {
			g.table.leave(m.Name)
		}
	}
	return nil
}

// rejoinCountMax bounds the members that are tried at once after a move; reconnect tries the rest.
const rejoinCountMax = 3

func (g *Gossip) replaceList(to netip.AddrPort) (replaced bool, err error) {
	<-g.update
	defer func() { g.update <- struct{}{} }()
	g.mu.Lock()
	leaving := g.meta.Leaving
	g.mu.Unlock()
	if leaving {
		return false, ErrClosed
	}
	old := g.list.Load()
	if err := old.Leave(g.conf.ProbeInterval); err != nil {
		g.conf.Log.Debug("could not announce leaving the previous address; the other nodes will detect it", "error", err)
	}
	next, err := g.create(to)
	if err != nil {
		return false, err
	}
	g.list.Store(next)
	return true, old.Shutdown()
}
