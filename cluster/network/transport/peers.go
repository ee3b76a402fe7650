package transport

import (
	"sync"

	"rpp-node/cluster/internal/base/share"
	"rpp-node/cluster/network/identity"
)

// peers are the connections that stand, by whose they are.
type peers struct {
	mu          sync.Mutex
	limits      Limits
	pressure    *share.Pressure
	open        map[peer]map[*conn]struct{} // under mu
	count       int                         // under mu
	anonymous   int                         // under mu
	tenants     share.Pool                  // under mu; the connections of validators
	widened     share.Pool                  // under mu; the connections with userWindows, by tenant
	largeFrames int                         // under mu; the connections of workers with nodeWindows
}

// peer is an identity, or an address for those that have none. An identity's links count separately. So do its
// connections to a relay, because the processes that hold its other connections may need those to finish.
type peer struct {
	id          identity.NodeID
	host        string
	link, relay bool
}

func peerOf(c *conn) peer {
	if c.identity.Role == identity.Anonymous {
		return peer{host: c.host}
	}
	return peer{id: c.identity.ID, link: c.link, relay: c.relay}
}

// newPeers gives all tenants together half of the connections, and one tenant half of those.
// The last sixteenth of all connections is reserved for operators and voters.
func newPeers(l Limits) *peers {
	size := int64(l.Connections+1) / 2
	return &peers{limits: l, open: map[peer]map[*conn]struct{}{}, tenants: share.Pool{Size: size, Spare: size / 4}, widened: share.Pool{Size: userWindowsCount}}
}

// admit counts a connection in and returns nil, or says which limit forbids it. A peer's new connection
// does not push out an old one, which may be carrying a stream.
func (p *peers) admit(c *conn) *Refusal {
	anonymous := c.identity.Role == identity.Anonymous
	key := peerOf(c)
	p.mu.Lock()
	defer p.mu.Unlock()
	mine, perPeer := len(p.open[key]), p.limits.ConnectionsPerPeer
	if anonymous {
		perPeer = p.limits.AnonymousPerHost
	} else if c.link {
		perPeer = p.limits.LinksPerPeer
	}
	limit, role, tenant := p.limits.Connections, c.identity.Role, c.identity.Tenant
	if role != identity.Operator && role != identity.Voter {
		limit -= limit / 16
	}
	switch {
	case p.count >= limit:
		return refusalf(ScopeNode, "%d open connections", p.count)
	case role == identity.Validator && p.lacksMemoryFor(tenant):
		return refusalf(ScopeNode, "%d open connections, and is short of memory", p.count)
	case anonymous && p.anonymous >= p.limits.Anonymous:
		return refusalf(ScopeNode, "%d open connections without a certificate", p.anonymous)
	case mine >= perPeer:
		return refusalf(ScopePeer, "%d open connections", mine)
	case role == identity.Validator && 2*p.tenants.Held(tenant) >= p.tenants.Size:
		return refusalf(ScopeTenant, "%d open connections", p.tenants.Held(tenant))
	case role == identity.Validator && !p.tenants.Take(tenant, 1):
		return refusalf(ScopeNode, "%d open connections of tenants", p.tenants.Used())
	}
	if p.open[key] == nil {
		p.open[key] = map[*conn]struct{}{}
	}
	p.open[key][c] = struct{}{}
	c.windows = p.takeWindows(c)
	p.count++
	if anonymous {
		p.anonymous++
	}
	return nil
}

// lacksMemoryFor reports whether a shortage of memory forbids a further connection of a tenant. The caller holds mu.
func (p *peers) lacksMemoryFor(tenant string) bool {
	isEntitled := p.tenants.Used() < shortTenantConnections || p.tenants.Held(tenant) < shortConnectionsEach
	return p.count >= shortConnections && !isEntitled && p.pressure.IsHigh()
}

// takeWindows chooses the windows of a new connection. The caller holds mu.
func (p *peers) takeWindows(c *conn) windows {
	switch tenant := c.identity.Tenant; {
	case !c.http2 || c.brief:
		return smallWindows
	case c.identity.Role == identity.Voter:
		return nodeWindows
	case c.identity.Role == identity.Worker && p.largeFrames < p.limits.LargeFrames:
		p.largeFrames++
		return nodeWindows
	case c.identity.Role == identity.Worker:
		return workerWindows
	case p.widened.Held(tenant) < userWindowsPerTenant && p.widened.Take(tenant, 1):
		return userWindows
	}
	return smallWindows
}

// release counts a connection out, once.
func (p *peers) release(c *conn) {
	key := peerOf(c)
	p.mu.Lock()
	defer p.mu.Unlock()
	if _, ok := p.open[key][c]; !ok {
		return
	}
	delete(p.open[key], c)
	if len(p.open[key]) == 0 {
		delete(p.open, key)
	}
	p.count--
	if c.windows == nodeWindows && c.identity.Role == identity.Worker {
		p.largeFrames--
	}
	if c.windows == userWindows {
		p.widened.Release(c.identity.Tenant, 1)
	}
	if c.identity.Role == identity.Validator {
		p.tenants.Release(c.identity.Tenant, 1)
	}
	if c.identity.Role == identity.Anonymous {
		p.anonymous--
	}
}

// matching lists the connections that meet a condition. The condition runs under the lock, so it must not block.
func (p *peers) matching(condition func(*conn) bool) (list []*conn) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, conns := range p.open {
		for c := range conns {
			if condition(c) {
				list = append(list, c)
			}
		}
	}
	return list
}

func (p *peers) total() int {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.count
}
