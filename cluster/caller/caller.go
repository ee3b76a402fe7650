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
	"time"

	"rpp-node/cluster/api"
	"rpp-node/cluster/datadir"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/hosts"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/internal/jitter"
	"rpp-node/cluster/transport"
	"rpp-node/prover/key/derive"
	"rpp-node/prover/proving"
)

// fixed is a credential that nobody renews.
type fixed struct{ *identity.Credential }

// Caller is somebody's access to a cluster, by the identity in a directory.
type Caller struct {
	*api.Client
	Membership datadir.Membership
	Identity   identity.Identity
	http       *http.Client
	credential *identity.Credential

	keys     derive.Keeper // of what FetchProof got
	verifier *proving.Verifier
}

// Close ends the connections.
func (c *Caller) Close() { c.http.CloseIdleConnections() }

// Sign signs a message as the caller, and gives the certificates behind it, the root last.
func (c *Caller) Sign(message []byte) (signature []byte, chain [][]byte) {
	return ed25519.Sign(c.credential.Key(), message), c.credential.Certificate().Certificate
}

// maxPageBytes bounds a page: the metrics of a node are the largest.
const maxPageBytes = 16 << 20

// Page gets a status page, or the metrics, of the node that an address names; an empty one is
// that of whoever is called next.
func (c *Caller) Page(ctx context.Context, address, path string) ([]byte, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "https://"+cmp.Or(address, c.Address())+path, nil)
	if err != nil {
		return nil, err
	}
	resp, err := c.http.Do(req)
	if err != nil {
		return nil, fault.New(fault.CodeUnreachable, "%s: %w", path, err)
	}
	defer resp.Body.Close()
	b, err := io.ReadAll(io.LimitReader(resp.Body, maxPageBytes))
	if err == nil && resp.StatusCode != http.StatusOK && resp.StatusCode != http.StatusServiceUnavailable { // which is an unhealthy node's
		err = fault.New(fault.CodeUnreachable, "%s answers %s", path, resp.Status)
	}
	return b, err
}

// Options says how to call.
type Options struct {
	Dir       string   // with the identity
	Addresses []string // of nodes, in place of those in the directory
	Patient   bool     // wait when the cluster has too much to do
	Expired   bool     // call with a certificate that has ended: all that it can do is to be renewed
	Disk      identity.FS
	Now       func() time.Time
	Rand      io.Reader
	Dial      func(ctx context.Context, address string) (net.Conn, error)
}

// ErrExpired says that a certificate has ended, which can be renewed for a while.
var ErrExpired = errors.New("the certificate has ended: 'rpp-node renew' renews it")

// prematureMax is how far a caller's clock may be behind its certificate before the caller renews
// it. Within that time the caller's own clock is more likely to be wrong, and the node decides.
const prematureMax = time.Hour

// Open opens a person's, or a node's, access to its cluster.
func Open(o Options) (*Caller, error) {
	m, err := datadir.ReadMembership(o.Disk, o.Dir)
	if err != nil {
		return nil, err
	}
	c, err := identity.OpenDir(o.Disk, datadir.Dir(o.Dir).Identity()).Load(m.Cluster)
	if err != nil {
		return nil, err
	}
	if end := c.Identity().NotAfter; c.Identity().Ended(o.Now()) && (!o.Expired || o.Now().Sub(end) > identity.ReturnMax) {
		return nil, fmt.Errorf("%s, %s: %w", o.Dir, end.Format(time.RFC3339), ErrExpired)
	}
	if c.Premature(o.Now().Add(prematureMax)) && !o.Expired {
		return nil, fmt.Errorf("%s: by this machine's clock the certificate is not valid before %s: %w", o.Dir, c.ValidFrom().Format(time.RFC3339), ErrExpired)
	}
	entrances, err := datadir.ReadPeers(o.Disk, datadir.Dir(o.Dir))
	if err != nil {
		return nil, err
	}
	addresses, dial := o.Addresses, o.Dial
	if len(addresses) == 0 {
		addresses = hosts.Union(entrances, m.Voters)
	}
	if named := hosts.Union(o.Addresses, entrances); len(named) > 0 {
		dial = transport.LimitDetours(named, dial)
	}
	dialer := transport.NewDialer(transport.DialerConfig{
		Base: dial, Credentials: fixed{c}, Now: o.Now,
		Verifier: identity.NewVerifier(identity.Trust{Cluster: m.Cluster, Roots: c.Roots(), Now: o.Now}),
	})
	addresses = dialer.Nearest(addresses)
	voters := votersOnly(dialer, jitter.New(o.Rand))
	client := api.NewClient(api.ClientConfig{HTTP: voters, Addresses: addresses, Rand: jitter.New(o.Rand), Patient: o.Patient})
	voters.Transport = &learningVoters{RoundTripper: voters.Transport, known: m.Voters, changed: func(list []string) {
		if len(o.Addresses) == 0 {
			client.UpdateAddresses(hosts.Union(entrances, list))
		}
		if !c.Identity().Role.Node() { // a node keeps its own directory up to date
			_ = storeVoters(o.Disk, o.Dir, m.Cluster, list) // a read-only directory is no reason to fail the call
		}
	}}
	return &Caller{
		Client:     client,
		Membership: *m, Identity: c.Identity(), http: voters, credential: c,
		verifier: proving.NewVerifier(m.SecurityFloor),
	}, nil
}
