package node

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"path/filepath"
	"slices"
	"time"

	"connectrpc.com/connect"

	"rpp-node/cluster/api"
	internalv1 "rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/transport"
	"rpp-node/prover/key/derive"
	"rpp-node/prover/proving"
)

// OperatorDir is where the first operator's identity is put when a cluster is founded.
func OperatorDir(data string) string { return filepath.Join(data, "operator") }

// foundOperator makes the first operator: somebody has to let the others in.
func foundOperator(f Founding, issuer *identity.CA, root *identity.CA) error {
	l := layout(OperatorDir(f.Config.Node.Data))
	dir := identity.OpenDir(f.Disk, l.identity())
	key, err := dir.Key(f.Rand)
	if err != nil {
		return err
	}
	csr, err := identity.NewCSR(key)
	if err != nil {
		return err
	}
	chain, err := issuer.Issue(csr, identity.Grant{Role: identity.Operator})
	if err != nil {
		return err
	}
	c, err := identity.NewCredential(f.Cluster, key, chain, root.Chain())
	if err != nil {
		return err
	}
	if err := dir.Save(c); err != nil {
		return err
	}
	address := f.Config.Listen.AdvertiseAPI
	if address == "" {
		address = f.Config.Listen.API
	}
	m := Membership{
		Cluster: f.Cluster, Name: "operator", Role: identity.Operator.String(), ChainID: f.Config.Cluster.ChainID,
		SecurityFloor: f.Config.Cluster.SecurityFloor, Voters: []string{address}, Seeds: []string{},
	}
	return m.write(f.Disk, string(l))
}

// Caller is somebody's access to a cluster, by the identity in a directory.
type Caller struct {
	*api.Client
	Membership Membership
	Identity   identity.Identity
	http       *http.Client
	credential *identity.Credential

	keys  derive.Keeper // of what FetchProof got
	judge *proving.Verifier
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
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, "https://"+or(address, c.Address())+path, nil)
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

// Calling says how to call.
type Calling struct {
	Dir       string   // with the identity
	Addresses []string // of nodes, in place of those in the directory
	Patient   bool     // wait when the cluster has too much to do
	Ended     bool     // call with a certificate that has ended: all that it can do is to be renewed
	Disk      identity.FS
	Now       func() time.Time
	Rand      io.Reader
	Dial      func(ctx context.Context, address string) (net.Conn, error)
}

// ErrEnded says that a certificate has ended, which can be renewed for a while.
var ErrEnded = errors.New("the certificate has ended: 'rpp-node renew' renews it")

// prematureMax is how far a caller's clock may be behind its certificate before the caller renews
// it. Within that time the caller's own clock is more likely to be wrong, and the node decides.
const prematureMax = time.Hour

// Call opens a person's, or a node's, access to its cluster.
func Call(o Calling) (*Caller, error) {
	m, err := ReadMembership(o.Disk, o.Dir)
	if err != nil {
		return nil, err
	}
	c, err := identity.OpenDir(o.Disk, layout(o.Dir).identity()).Load(m.Cluster)
	if err != nil {
		return nil, err
	}
	if end := c.Identity().NotAfter; c.Identity().Ended(o.Now()) && (!o.Ended || o.Now().Sub(end) > identity.ReturnMax) {
		return nil, fmt.Errorf("%s, %s: %w", o.Dir, end.Format(time.RFC3339), ErrEnded)
	}
	if c.Premature(o.Now().Add(prematureMax)) && !o.Ended {
		return nil, fmt.Errorf("%s: by this machine's clock the certificate is not valid before %s: %w", o.Dir, c.ValidFrom().Format(time.RFC3339), ErrEnded)
	}
	entrances, err := readEntrances(o.Disk, layout(o.Dir))
	if err != nil {
		return nil, err
	}
	addresses, dial := o.Addresses, o.Dial
	if len(addresses) == 0 {
		addresses = union(entrances, m.Voters)
	}
	if named := union(o.Addresses, entrances); len(named) > 0 {
		dial = brieflyBeyond(named, dial)
	}
	dialer := transport.NewDialer(transport.DialerConfig{
		Base: dial, Credentials: fixed{c}, Now: o.Now,
		Verifier: identity.NewVerifier(identity.Trust{Cluster: m.Cluster, Roots: c.Roots(), Now: o.Now}),
	})
	addresses = nearest(dialer, addresses)
	voters := votersOnly(dialer, newRand(o.Rand))
	client := api.NewClient(api.ClientConfig{HTTP: voters, Addresses: addresses, Rand: newRand(o.Rand), Patient: o.Patient})
	voters.Transport = &learningVoters{RoundTripper: voters.Transport, known: m.Voters, changed: func(list []string) {
		if len(o.Addresses) == 0 {
			client.UpdateAddresses(union(entrances, list))
		}
		if !c.Identity().Role.Node() { // a node keeps its own directory up to date
			_ = storeVoters(o.Disk, o.Dir, m.Cluster, list) // a read-only directory is no reason to fail the call
		}
	}}
	return &Caller{
		Client:     client,
		Membership: *m, Identity: c.Identity(), http: voters, credential: c,
		judge: proving.NewVerifier(m.SecurityFloor),
	}, nil
}

// detourTimeout bounds the connecting to a node that the caller has not named.
const detourTimeout = 2 * time.Second

// brieflyBeyond gives up soon on addresses other than the named ones. Behind a load balancer the
// voters' own addresses may never answer, and a call must come back to the named ones in time.
func brieflyBeyond(named []string, dial func(context.Context, string) (net.Conn, error)) func(context.Context, string) (net.Conn, error) {
	return func(ctx context.Context, address string) (net.Conn, error) {
		if !slices.Contains(named, address) {
			var cancel context.CancelFunc
			ctx, cancel = context.WithTimeout(ctx, detourTimeout)
			defer cancel()
		}
		return dial(ctx, address)
	}
}

// nearestTimeout is how long all nodes together may take to answer at all.
const nearestTimeout = 3 * time.Second

// nearest puts the first node that answers before the others: what is down, or gone without a
// trace, would otherwise cost its timeout.
func nearest(d *transport.Dialer, addresses []string) []string {
	if len(addresses) < 2 {
		return addresses
	}
	ctx, cancel := context.WithTimeout(context.Background(), nearestTimeout)
	defer cancel()
	c, first, err := d.DialFirst(ctx, addresses, transport.ProtocolHTTP2, nil)
	if err != nil {
		return addresses // the call will say what is the matter
	}
	c.Close()
	list := []string{first}
	for _, a := range addresses {
		if !slices.Contains(list, a) {
			list = append(list, a)
		}
	}
	return list
}

// CallRenewed is Call for whoever seldom calls: a certificate that has ended is renewed first.
func CallRenewed(ctx context.Context, o Calling) (*Caller, error) {
	c, err := Call(o)
	if !errors.Is(err, ErrEnded) {
		return c, err
	}
	if _, failed := Renew(ctx, o); errors.Is(failed, ErrEnded) {
		return nil, err
	} else if failed != nil {
		return nil, fmt.Errorf("%w: %w", err, failed)
	}
	return Call(o)
}

// Renew exchanges the certificate in a person's directory for one that lasts longer. One that
// has ended can be renewed for as long as identity.ReturnMax.
func Renew(ctx context.Context, o Calling) (identity.Identity, error) {
	o.Ended = true
	to, err := Call(o)
	if err != nil {
		return identity.Identity{}, err
	}
	defer to.Close()
	d := identity.OpenDir(o.Disk, layout(o.Dir).identity())
	old, err := d.Load(to.Membership.Cluster)
	if err != nil {
		return identity.Identity{}, err
	}
	csr, err := identity.NewCSR(old.Key())
	if err != nil {
		return identity.Identity{}, err
	}
	resp, err := to.Peer.Renew(ctx, connect.NewRequest(&internalv1.RenewRequest{Csr: csr}))
	if err != nil {
		return identity.Identity{}, api.FromError(err)
	}
	c, err := credentialOf(to.Membership.Cluster, old.Key(), resp.Msg, old.Roots(), o.Now())
	if err != nil {
		return identity.Identity{}, err
	}
	return c.Identity(), d.Save(c)
}

// registerOperator makes the first operator a member, as those are who join with a token:
// only members may renew their certificates.
func (n *Node) registerOperator(ctx context.Context) {
	c, err := identity.OpenDir(n.cfg.Disk, layout(OperatorDir(string(n.dir))).identity()).Load(n.member.Cluster)
	if err != nil {
		n.log.Warn("the first operator is not registered", "error", err)
		return
	}
	id := fsm.NodeID(c.Identity().ID)
	n.try(ctx, &fsm.PutMember{
		NodeID: id, Name: personName(identity.Operator, id), Role: fsm.RoleOperator, PublicKey: fsm.SPKI(publicKey(c.Key())), Version: n.cfg.Version,
	})
}

// personName is how somebody is listed who has no name of its own.
func personName(role identity.Role, id fsm.NodeID) string {
	return role.String() + "-" + id.String()[:16]
}
