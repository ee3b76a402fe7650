package caller

import (
	"cmp"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"rpp-node/cluster/api"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/jitter"
	"rpp-node/cluster/network/hosts"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
	"rpp-node/prover/circuit/derive"
	"rpp-node/prover/circuit/family"
)

// Caller is a client of a cluster. It authenticates with the identity in a directory, and keeps that identity's
// certificate valid until Close. It is safe for any number of concurrent calls, which it queues below the cluster's limits.
type Caller struct {
	*api.Client
	// Membership, Identity and Roots are those of the time of Open.
	Membership datadir.Membership
	Identity   identity.Identity
	Roots      [][ed25519.PublicKeySize]byte // the keys of the trusted root certificates, the newest first
	http       *http.Client
	renewal    *renewal
	rand       io.Reader
	dialer     *transport.Dialer
	stallLimit api.StallLimit
	addresses  *atomic.Pointer[[]string] // those that the client calls, which also relay traces

	keys     derive.Keeper // the keys of the proofs that were fetched
	verifier *family.Verifier
	// namedProfiles has the profiles that a submission has named. The cluster may have lowered its floor for them.
	namedProfiles sync.Map
}

// Options configures a Caller.
type Options struct {
	Dir            string   // the directory that holds the identity
	Addresses      []string // node addresses that replace those in the directory
	WaitOnOverload bool     // wait and retry when the cluster is overloaded
	Disk           identity.FS
	Now            func() time.Time
	Rand           io.Reader
	Dial           func(ctx context.Context, address string) (net.Conn, error)
	Retrying       func(*fault.Error) // as in api.ClientConfig
	RetryFor       time.Duration      // as in api.ClientConfig

	StallLimit api.StallLimit // as in api.ClientConfig

	// FollowRecovered stores the voters of a recovered cluster even if the directory has none of their addresses.
	// Without it, NotFollowed is called for each answer of such a cluster, unless it is nil.
	FollowRecovered bool
	NotFollowed     func(address string)

	// NotStored, unless it is nil, is called with the reason when a renewed certificate stays only in memory.
	NotStored func(error)
}

// ErrExpired means that a certificate has expired. It can still be renewed for a limited time.
var ErrExpired = errors.New("the certificate has expired: renew it with 'rpp-node renew'")

// prematureError reports a certificate that is not valid yet. It matches ErrExpired, because a renewal
// repairs both.
type prematureError struct {
	dir       string
	validFrom time.Time
}

func (e prematureError) Error() string {
	return fmt.Sprintf("%s: according to this machine's clock, the certificate is not valid before %s: correct the clock, or run 'rpp-node renew'",
		e.dir, e.validFrom.Format(time.RFC3339))
}

func (prematureError) Is(target error) bool { return target == ErrExpired }

// prematureMax is how far a caller's clock may be behind its certificate before the caller renews
// it. Within that time the caller's own clock is more likely to be wrong, and the node decides.
const prematureMax = time.Hour

// Open returns a client that calls the cluster as the user or node whose identity is in o.Dir. If the certificate has
// expired, the error is ErrExpired.
func Open(o Options) (*Caller, error) {
	c, err := open(o, false)
	if err == nil {
		c.renewal.start()
	}
	return c, err
}

// open is Open without the timer of the renewal. forRenewal allows a certificate that is good only for its own renewal.
func open(o Options, forRenewal bool) (*Caller, error) {
	m, err := datadir.ReadMembership(o.Disk, o.Dir)
	if err != nil {
		return nil, err
	}
	dir := identity.OpenDir(o.Disk, datadir.Dir(o.Dir).Identity())
	c, err := dir.Load(m.Cluster)
	if err != nil {
		return nil, err
	}
	if end := c.Identity().NotAfter; c.Identity().Ended(o.Now()) && (!forRenewal || o.Now().Sub(end) > identity.ReturnMax) {
		return nil, fmt.Errorf("%s, %s: %w", o.Dir, end.Format(time.RFC3339), ErrExpired)
	}
	if c.Premature(o.Now().Add(prematureMax)) && !forRenewal {
		return nil, prematureError{o.Dir, c.ValidFrom()}
	}
	peers, err := datadir.ReadPeers(o.Disk, datadir.Dir(o.Dir))
	if err != nil {
		return nil, err
	}
	addresses, dial := o.Addresses, o.Dial
	if len(addresses) == 0 {
		addresses = hosts.Union(peers, m.Voters)
	}
	var relays []string
	if named := hosts.Union(o.Addresses, peers); len(named) > 0 {
		dial = transport.LimitDetours(named, dial)
		if transport.MayUseRelay(c.Identity().Role) {
			relays = named
		}
	}
	renewal := newRenewal(dir, c, o.Now)
	dialer := transport.NewDialer(transport.DialerConfig{
		Base: dial, Credentials: renewal, Verifier: renewal.verifier, Now: o.Now, Relays: relays, ConnectionsPerHost: connectionsPerVoter,
	})
	addresses = dialer.Nearest(addresses)
	current := new(atomic.Pointer[[]string])
	current.Store(&addresses)
	learning := &learningVoters{
		RoundTripper: &connections{calls: votersOnly(dialer, jitter.New(o.Rand)), upkeep: votersOnly(dialer, jitter.New(o.Rand)), renewal: renewal},
		known:        m.Voters, stored: m.Voters, peers: peers, followRecovered: o.FollowRecovered, ignored: o.NotFollowed,
	}
	voters := dialer.HTTPClient(nil)
	voters.Transport = learning
	client := api.NewClient(api.ClientConfig{
		HTTP: voters, Addresses: addresses, Rand: jitter.New(o.Rand), WaitOnOverload: o.WaitOnOverload, Retrying: o.Retrying, RetryFor: o.RetryFor,
		StallLimit: o.StallLimit, Queue: true, Failover: true, Reauthenticate: renewal.mayPassNow,
	})
	learning.changed = func(list []string) {
		if len(o.Addresses) == 0 {
			learnt := hosts.Union(peers, list)
			current.Store(&learnt)
			client.UpdateAddresses(learnt)
		}
	}
	learning.store = func(list []string) {
		if !c.Identity().Role.Node() { // a node keeps its own directory up to date
			_ = storeVoters(o.Disk, o.Dir, m.Cluster, list) // a read-only directory is no reason to fail the call
		}
	}
	renewal.notStored = o.NotStored
	renewal.ask = client.Peer.Renew
	renewal.reloaded = func() {
		if again, err := datadir.ReadMembership(o.Disk, o.Dir); err == nil && again.Cluster == m.Cluster {
			learning.followStored(again.Voters)
		}
	}
	return &Caller{
		Client:     client,
		Membership: *m, Identity: c.Identity(), Roots: identity.RootKeys(c.Roots()), http: voters, renewal: renewal,
		rand: o.Rand, dialer: dialer, addresses: current, stallLimit: o.StallLimit,
		verifier: family.NewVerifier(m.SecurityFloor),
	}, nil
}

// Close ends the renewal of the certificate, and closes the connections. It waits briefly for a renewal in progress.
func (c *Caller) Close() {
	c.renewal.close()
	c.http.CloseIdleConnections()
	c.dialer.CloseAll()
}

// ResetAddresses undoes SetAddresses.
func (c *Caller) ResetAddresses() { c.SetAddresses(*c.addresses.Load()) }

// Sign signs a message with the caller's key. It also returns the certificate chain, with the root last.
func (c *Caller) Sign(message []byte) (signature []byte, chain [][]byte) {
	own := c.renewal.current.Load()
	return ed25519.Sign(own.Key(), message), own.Certificate().Certificate
}

// maxPageBytes is the size limit of a page. The largest page is a node's metrics.
const maxPageBytes = 16 << 20

// Page fetches a status page or the metrics from the node at an address. An empty address means the node that the
// client would call next.
func (c *Caller) Page(ctx context.Context, address, path string) ([]byte, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "https://"+cmp.Or(address, c.Address())+path, nil)
	if err != nil {
		return nil, err
	}
	resp, err := c.Do(req)
	if err != nil {
		return nil, fault.New(fault.CodeUnreachable, "%s: %w", path, err)
	}
	defer resp.Body.Close()
	b, err := io.ReadAll(io.LimitReader(resp.Body, maxPageBytes))
	if err == nil && resp.StatusCode != http.StatusOK && resp.StatusCode != http.StatusServiceUnavailable { // an unhealthy node answers 503
		err = fault.New(fault.CodeUnreachable, "the request for %s returned %s", path, resp.Status)
	}
	return b, err
}

// fixed is a credential that is never renewed.
type fixed struct{ *identity.Credential }
