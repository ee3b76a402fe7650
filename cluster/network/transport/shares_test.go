package transport

import (
	"fmt"
	"testing"

	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/test/memorytable"
)

func TestConnectionsAreShared(t *testing.T) {
	p, serial := newPeers(DefaultLimits), 0
	var all []*conn
	fill := func(role identity.Role, tenant string) (count int) {
		for ; ; count++ {
			serial++
			c := &conn{identity: identity.Identity{Role: role, Tenant: tenant, ID: identity.NodeID{byte(serial), byte(serial >> 8)}}}
			if p.admit(c) != nil {
				return count
			}
			all = append(all, c)
		}
	}
	for i, want := range []int{1024, 512, 64} {
		if got := fill(identity.Validator, fmt.Sprint("tenant-", i)); got != want {
			t.Errorf("tenant %d has %d connections, want %d", i, got, want)
		}
	}
	for i := range 100 {
		fill(identity.Validator, fmt.Sprint("more-", i))
	}
	if workers, operators := fill(identity.Worker, ""), fill(identity.Operator, ""); workers != 1792 || operators != 256 {
		t.Errorf("beside all tenants there is capacity for %d workers, and then for %d operators", workers, operators)
	}
	for _, c := range all {
		p.release(c)
	}
	if p.total() != 0 || p.tenants.Used() != 0 {
		t.Errorf("%d connections are still counted, %d for tenants", p.total(), p.tenants.Used())
	}
}

func TestFloodShedsItsOwnHandshakes(t *testing.T) {
	h := newHandshakes(DefaultLimits.Handshakes, DefaultLimits.HandshakesPerHost)
	honest := &conn{host: "operator"}
	h.add(honest)
	for i := range 10 * DefaultLimits.Handshakes {
		if shed, _ := h.add(&conn{host: fmt.Sprint("flood-", i%20)}); shed == honest {
			t.Fatalf("handshake %d of the flood pushed out the only one of another address", i)
		}
	}
}

func TestShortageOfMemoryLimitsTheConnectionsOfTenants(t *testing.T) {
	for workers, want := range map[int]int{512: 768, 1024: 256, 2048: 256} {
		p := newPeers(DefaultLimits)
		p.pressure = memorytable.Shortage()
		admit := func(role identity.Role) *Refusal {
			return p.admit(&conn{identity: identity.Identity{Role: role, Tenant: "one", ID: identity.NodeID{byte(p.count), byte(p.count >> 8)}}})
		}
		for range workers {
			if err := admit(identity.Worker); err != nil {
				t.Fatal(err)
			}
		}
		for admit(identity.Validator) == nil {
		}
		if got := p.count - workers; got != want {
			t.Errorf("beside %d connections of workers, a tenant gets %d, want %d", workers, got, want)
		}
		for _, role := range []identity.Role{identity.Worker, identity.Operator, identity.Voter} {
			if err := admit(role); err != nil {
				t.Errorf("a further connection of role %s: %v", role, err)
			}
		}
		before := p.count
		for p.admit(&conn{identity: identity.Identity{Role: identity.Validator, Tenant: "two"}}) == nil {
		}
		if got := p.count - before; got != 4 {
			t.Errorf("beside %d connections of workers, a second tenant gets %d, want 4", workers, got)
		}
	}
}

// The processes that hold all connections of an identity can end only after their traces have passed a relay.
func TestRelayIsOpenToAnIdentityAtItsLimit(t *testing.T) {
	p := newPeers(DefaultLimits)
	for _, relay := range []bool{false, true} {
		before := p.count
		for p.admit(&conn{identity: identity.Identity{Role: identity.Validator, Tenant: "one"}, relay: relay}) == nil {
		}
		if got := p.count - before; got != DefaultLimits.ConnectionsPerPeer {
			t.Errorf("relay %t: %d connections", relay, got)
		}
	}
}
