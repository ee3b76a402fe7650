package gossip

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"net/netip"
	"strconv"
	"time"

	"github.com/hashicorp/memberlist"

	"rpp-node/cluster/internal/base/stretch"
	"rpp-node/cluster/network/hosts"
)

// Config says how to take part. Zero durations mean the defaults.
type Config struct {
	ID      ID
	Name    string // unique in the cluster; empty: the id in hex
	Cluster string // the cluster's id, required: packets of another are ignored
	Keys    Keys
	Meta    Meta // the first one; its ID is set by Open

	// Transport is memberlist's; Open takes it over. Nil means UDP and TCP on Bind
	// ("host:port"), reached by the others at Advertise (empty: Bind).
	Transport    Transport
	Bind         string
	Advertise    string
	CIDRsAllowed []netip.Prefix // empty: all
	// Resolve finds at least one address of the name in Advertise; nil means hosts.Resolve.
	Resolve func(ctx context.Context, name string) ([]netip.Addr, error)

	Seeds []string // "host:port", asked again whenever this node sees nobody else

	ProbeInterval    time.Duration // 700 ms between probes of one member each
	ProbeTimeout     time.Duration // 300 ms until others are asked to probe
	PushPullInterval time.Duration // 5 s between exchanges with one member each
	StaleAfter       time.Duration // 60 s without a newer status

	Log *slog.Logger
	Now func() time.Time // for what is recorded; nil: time.Now
}

// Transport carries the packets and streams of gossip.
type Transport = memberlist.Transport

func orElse[T comparable](v *T, def T) {
	var zero T
	if *v == zero {
		*v = def
	}
}

func (c *Config) fill() error {
	orElse(&c.Name, hex.EncodeToString(c.ID[:]))
	orElse(&c.ProbeInterval, 700*time.Millisecond)
	orElse(&c.ProbeTimeout, 300*time.Millisecond)
	orElse(&c.PushPullInterval, 5*time.Second)
	orElse(&c.StaleAfter, time.Minute)
	if c.Log == nil {
		c.Log = slog.New(slog.DiscardHandler)
	}
	if c.Now == nil {
		c.Now = time.Now
	}
	if c.Resolve == nil {
		c.Resolve = hosts.Resolve
	}
	c.Meta.ID = c.ID
	switch {
	case c.Cluster == "" || !printable(c.Cluster, NameBytesMax):
		return fmt.Errorf("gossip: the cluster name must have 1 to %d printable bytes", NameBytesMax)
	case !printable(c.Name, NameBytesMax):
		return fmt.Errorf("gossip: the node name must have at most %d printable bytes", NameBytesMax)
	case c.Transport == nil && c.Bind == "":
		return errors.New("gossip: a transport or a bind address is required")
	case c.ProbeTimeout > c.ProbeInterval:
		return errors.New("gossip: the probe timeout exceeds the probe interval")
	}
	return nil
}

// library configures memberlist. A member that dies is seen by all within a probe round of
// everybody, at most 1.4 s after the first probe, and four to eight probe intervals of
// suspicion, in which it may protest: below 10 s. A probe that gets no answer in time is
// repeated by three others and over a stream.
func (c *Config) library(d *delegate, k *Keyring, t memberlist.Transport) *memberlist.Config {
	m := memberlist.DefaultLANConfig()
	m.Name = c.Name
	m.Label = c.Cluster
	m.Transport = t
	m.Keyring = k.ring
	m.GossipVerifyIncoming = true
	m.GossipVerifyOutgoing = true
	m.EnableCompression = false // nothing that expands is made, and there is little to save
	m.Delegate, m.Events, m.Alive, m.Ping = d, d, d, d
	m.Logger = newLogger(c.Log)
	m.TCPTimeout = stretch.Timeout(3 * time.Second)
	m.ProbeInterval = c.ProbeInterval
	m.ProbeTimeout = c.ProbeTimeout
	// Each member passes news on RetransmitMult times (twice that from ten members on), to GossipNodes
	// random members in a round. With the defaults of 4 and 3, the news misses one of five members about
	// once in 300 times, and that member must wait for a push or pull. With 6 and 6, one round reaches
	// all of up to seven members, and a miss in a larger cluster is at least 50 times rarer.
	m.RetransmitMult = 6
	m.GossipNodes = 6
	m.SuspicionMult = 4 * stretch.Factor
	m.SuspicionMaxTimeoutMult = 2
	m.AwarenessMaxMultiplier = 4 // how much a node with troubles of its own slows its probes
	m.PushPullInterval = c.PushPullInterval
	m.DeadNodeReclaimTime = c.ProbeInterval // a node that comes back elsewhere
	m.MsgpackUseNewTimeFormat = true
	for _, p := range c.CIDRsAllowed {
		m.CIDRsAllowed = append(m.CIDRsAllowed, net.IPNet{
			IP: p.Addr().AsSlice(), Mask: net.CIDRMask(p.Bits(), p.Addr().BitLen()),
		})
	}
	return m
}

func splitAddress(s string) (host string, port int, err error) {
	host, p, err := net.SplitHostPort(s)
	if err != nil {
		return "", 0, err
	}
	port, err = strconv.Atoi(p)
	if err != nil || port < 0 || port > 65535 {
		return "", 0, fmt.Errorf("gossip: address %q has an invalid port", s)
	}
	return host, port, nil
}

// network is the transport over real sockets, on every address of this machine that the host
// stands for: memberlist takes IP addresses only, and would listen on all interfaces for a
// name.
func (c *Config) network() (memberlist.Transport, error) {
	host, port, err := splitAddress(c.Bind)
	if err != nil {
		return nil, err
	}
	ips := []string{host}
	if host != "" {
		own, err := hosts.Own(context.Background(), host)
		if err != nil {
			return nil, fmt.Errorf("gossip: %w", err)
		}
		ips = nil
		for _, ip := range own {
			ips = append(ips, ip.String())
		}
	}
	if port == 0 {
		ips = ips[:1] // each would get a port of its own
	}
	return memberlist.NewNetTransport(&memberlist.NetTransportConfig{
		BindAddrs: ips, BindPort: port, Logger: newLogger(c.Log),
	})
}
