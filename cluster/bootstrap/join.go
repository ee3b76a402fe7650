package bootstrap

import (
	"context"
	"crypto/ed25519"
	"crypto/x509"
	"fmt"
	"io"
	"net"
	"slices"
	"time"

	"connectrpc.com/connect"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/datadir"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/gossip"
	"rpp-node/cluster/hosts"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/internal/jitter"
	"rpp-node/cluster/internal/secrets"
	"rpp-node/cluster/transport"
)

// Joining is what a newcomer, a node or a person, brings.
type Joining struct {
	Token         identity.Token
	Data          string // data directory of a node; of a person, the identity's directory
	Name          string
	APIAddress    string // of a node: where others reach it
	GossipAddress string
	Version       string
	Disk          identity.FS
	Now           func() time.Time
	Rand          io.Reader
	Dial          func(ctx context.Context, address string) (net.Conn, error)
	// Peers are addresses of voters, or of a load balancer before them, that are asked before
	// those in the token. A worker and a person keep them for later calls.
	Peers []string
	// Again has a worker join with the data directory and key that it had before the leader
	// retired it. The directory stays as it is if the cluster refuses.
	Again bool
}

// Join spends a token: it asks a node of the cluster for a certificate, and writes what it
// gets to the directory. It may be repeated after a failure, with the same token: the key
// stays.
func Join(ctx context.Context, j Joining) (*datadir.Membership, error) {
	if err := j.Token.CheckTime(j.Now()); err != nil {
		return nil, err
	}
	role := j.Token.Role
	dir, key, err := j.prepare()
	if err != nil {
		return nil, err
	}
	req, err := j.request(dir, key)
	if err != nil {
		return nil, err
	}
	resp, err := j.ask(ctx, req)
	if err != nil {
		return nil, err
	}
	roots, err := identity.ParseChain(resp.Roots)
	if err != nil {
		return nil, err
	}
	if !slices.ContainsFunc(roots, func(r *x509.Certificate) bool { return identity.RootDigest(r) == j.Token.Root }) {
		return nil, fault.New(fault.CodeWrongCluster, "who answered is not of the cluster that the token is for")
	}
	chain, err := identity.ParseChain(resp.Chain)
	if err != nil {
		return nil, err
	}
	c, err := identity.NewCredential(j.Token.Cluster, key, chain, roots)
	if err != nil {
		return nil, err
	}
	m := &datadir.Membership{
		Cluster: resp.Cluster, Name: j.Name, Role: role.String(), ChainID: resp.ChainId, SecurityFloor: resp.SecurityFloor,
		Voters: resp.Voters, Seeds: resp.Seeds,
	}
	if role.Node() {
		if err := j.keepSecrets(dir, resp, roots); err != nil {
			return nil, err
		}
	}
	if len(j.Peers) > 0 && role != identity.Voter {
		if err := j.Disk.WriteAtomic(datadir.Dir(j.Data).PeersFile(), datadir.EncodePeers(j.Peers), 0o600); err != nil {
			return nil, err
		}
	}
	if err := dir.Save(c); err != nil {
		return nil, err
	}
	return m, m.Write(j.Disk, j.Data)
}

func (j Joining) prepare() (*identity.Dir, ed25519.PrivateKey, error) {
	if _, err := datadir.ReadMembership(j.Disk, j.Data); err == nil && !j.Again {
		return nil, nil, fmt.Errorf("%s belongs to a cluster already: name another directory with --data", j.Data)
	} else if err != nil && err != datadir.ErrNotMember {
		return nil, nil, err
	}
	dir := identity.OpenDir(j.Disk, datadir.Dir(j.Data).Identity())
	key, err := dir.Key(j.Rand)
	return dir, key, err
}

func (j Joining) request(dir *identity.Dir, key ed25519.PrivateKey) (*internalv1.JoinRequest, error) {
	csr, err := identity.NewCSR(key)
	if err != nil {
		return nil, err
	}
	req := &internalv1.JoinRequest{
		Token: j.Token.Text(), Csr: csr, Name: j.Name, ApiAddress: j.APIAddress, GossipAddress: j.GossipAddress, Version: j.Version,
	}
	if j.Token.Role == identity.Voter {
		issuer, err := dir.IssuerKey(j.Rand)
		if err != nil {
			return nil, err
		}
		if req.IssuerCsr, err = identity.NewCSR(issuer); err != nil {
			return nil, err
		}
	}
	return req, nil
}

// ask calls a node of the cluster, known by the root that the token pins.
func (j Joining) ask(ctx context.Context, req *internalv1.JoinRequest) (*internalv1.JoinResponse, error) {
	dial := j.Dial
	if len(j.Peers) > 0 {
		dial = transport.LimitDetours(j.Peers, dial)
	}
	dialer := transport.NewDialer(transport.DialerConfig{
		Base:     dial,
		Verifier: identity.NewVerifier(identity.Trust{Cluster: j.Token.Cluster, RootDigest: j.Token.Root, Now: j.Now}),
	})
	http := dialer.HTTPClient(transport.WantRole(identity.Voter)) // whoever gets the token could spend it
	defer http.CloseIdleConnections()
	random := jitter.New(j.Rand)
	voters := hosts.Union(j.Peers, j.Token.Seeds)
	if len(j.Peers) > 0 { // they may come from the environment, and be another cluster's
		voters = dialer.Nearest(voters)
	}
	client := api.NewClient(api.ClientConfig{HTTP: http, Addresses: voters, Rand: jitter.New(j.Rand)})
	// A node takes only so many strangers at once, and drops the others; an election may come
	// in between. The token is spent on the newcomer's key, so it may ask again, whatever
	// became of its first try.
	end, stop := context.WithTimeout(ctx, joinPatience)
	defer stop()
	for {
		resp, err := client.Join.Join(ctx, connect.NewRequest(req))
		if err == nil {
			return resp.Msg, nil
		}
		e := fault.Of(api.FromError(err))
		if e.RetryAfter == 0 && e.Code != fault.CodeUnreachable && e.Code != fault.CodeNoQuorum && e.Code != fault.CodeOverload {
			return nil, e
		}
		http.CloseIdleConnections() // a fleet behind one address has few connections to share
		select {
		case <-end.Done():
			return nil, api.FromError(err)
		case <-time.After(max(e.RetryAfter, joinPause/2) + time.Duration(random.Int63n(int64(joinPause)))):
		}
	}
}

// keepSecrets writes what only nodes get.
func (j Joining) keepSecrets(dir *identity.Dir, resp *internalv1.JoinResponse, roots []*x509.Certificate) error {
	for _, k := range resp.GossipKeys {
		if len(k) != gossip.KeyBytes {
			return fault.New(fault.CodeField, "join: a gossip key of %d bytes", len(k))
		}
	}
	g := secrets.GossipKeys{Version: resp.GossipVersion, Keys: resp.GossipKeys}
	if len(g.Keys) == 0 || len(g.Keys) > gossip.KeyCountMax {
		return fault.New(fault.CodeField, "join: %d gossip keys", len(g.Keys))
	}
	if err := g.Write(j.Disk, datadir.Dir(j.Data)); err != nil {
		return err
	}
	if j.Token.Role != identity.Voter {
		return nil
	}
	key, err := dir.IssuerKey(j.Rand)
	if err != nil {
		return err
	}
	chain, err := identity.ParseChain(resp.IssuerChain)
	if err != nil {
		return err
	}
	ca, err := identity.NewIssuer(j.Token.Cluster, key, chain, roots, j.Now, j.Rand)
	if err != nil {
		return err
	}
	return dir.SaveIssuer(ca)
}
