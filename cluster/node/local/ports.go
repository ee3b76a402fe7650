package local

import (
	"encoding/json"
	"errors"
	"io"
	"io/fs"
	"math/rand/v2"
	"net"
	"path/filepath"
	"strconv"

	"rpp-node/cluster/config"
	"rpp-node/cluster/network/identity"
)

func listen(address string) (net.Listener, error) { return net.Listen("tcp", address) }

// keepPorts gives a node ports that are free, and the same ones each time that it starts:
// the others know it by them.
func (c *Cluster) keepPorts(name string, k *config.Config) error {
	file := filepath.Join(c.opt.Dir, name+".ports")
	b, _, err := identity.OS.Read(file, 1<<10)
	if errors.Is(err, fs.ErrNotExist) {
		var claim io.Closer
		if k.Listen, claim, err = ClaimPorts(); err != nil {
			return err
		}
		c.mu.Lock()
		c.claims = append(c.claims, claim)
		c.mu.Unlock()
		if b, err = json.Marshal(k.Listen); err != nil {
			return err
		}
		return identity.OS.WriteAtomic(file, b, 0o600)
	}
	if err != nil {
		return err
	}
	return json.Unmarshal(b, &k.Listen)
}

// Ports are drawn from below the range that systems give to outgoing connections, because such a
// connection must not take a node's port while the node is down. The stored clusters in testdata
// cannot change their ports, so they use ports above lastPort.
const (
	firstPort = 10000
	lastPort  = 20000
)

// ClaimPorts finds three ports in a row that nobody listens on, the second for UDP too. No other
// call, in any process, returns them before the claim is closed or collected, although their node
// may not run yet, or be down: the claim is the first of them for UDP, which nodes do not use.
func ClaimPorts() (l config.Listen, claim io.Closer, err error) {
	for range 100 {
		at := firstPort + 3*rand.IntN((lastPort-firstPort)/3)
		if claim, err = net.ListenUDP("udp", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1), Port: at}); err != nil {
			continue
		}
		if l, err = tryPorts(at); err == nil {
			return l, claim, nil
		}
		claim.Close()
	}
	return l, nil, err
}

func tryPorts(at int) (l config.Listen, err error) {
	for i, address := range []*string{&l.API, &l.Gossip, &l.HTTP} {
		*address = net.JoinHostPort("127.0.0.1", strconv.Itoa(at+i))
		t, err := net.Listen("tcp", *address)
		if err != nil {
			return l, err
		}
		defer t.Close()
	}
	u, err := net.ListenPacket("udp", l.Gossip)
	if err != nil {
		return l, err
	}
	return l, u.Close()
}
