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

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/config/datadir"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/jitter"
	"rpp-node/cluster/internal/membership/gossip"
	"rpp-node/cluster/internal/membership/secrets"
	"rpp-node/cluster/internal/membership/trust"
	"rpp-node/cluster/internal/settings"
	"rpp-node/cluster/network/hosts"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
)

// Joining holds what a node or a user needs to join a cluster.
type Joining struct {
	Token         identity.Token
	Data          string // a node's data directory, or a user's identity directory
	Name          string
	APIAddress    string // where other nodes reach a joining node
	GossipAddress string
	Version       string
	Disk          identity.FS
	Now           func() time.Time
	Rand          io.Reader
	Dial          func(ctx context.Context, address string) (net.Conn, error)
	// Peers are addresses of voters, or of a load balancer in front of them. They are tried before the addresses
	// in the token. Workers and users store them for later calls.
	Peers []string
	// Again lets a worker that the leader has retired join with its old data directory and key. If the cluster
	// refuses, the directory is not changed.
	Again bool
	// Retrying, if set, is called with the latest error before the request is sent again.
	Retrying func(*fault.Error)
}

// Join uses a token to get a certificate from the cluster, and writes the result to the directory. After a failure
// it can be repeated with the same token, because the key is kept.
func Join(ctx context.Context, j Joining) (*datadir.Membership, error) {
	if err := j.Token.CheckTime(j.Now()); err != nil {
		return nil, err
	}
	role := j.Token.Role
	dir, key, err := j.prepare()
	if err != nil {
		return nil, err
	}
	req, err := j.request(key)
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
		return nil, fault.New(fault.CodeWrongCluster, "the node that answered does not belong to the token's cluster")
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
	if resp.Trust != nil {
		if err := trust.New(resp.Trust).Save(j.Disk, datadir.Dir(j.Data).TrustFile()); err != nil {
			return nil, err
		}
	}
	if err := inherit(j.Disk, datadir.Dir(j.Data), settings.Applied{Values: settings.Values(resp.Settings).Valid()}); err != nil {
		return nil, err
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
		return nil, nil, fmt.Errorf("%s already belongs to a cluster: choose another directory with --data", j.Data)
	} else if err != nil && err != datadir.ErrNotMember {
		return nil, nil, err
	}
	dir := identity.OpenDir(j.Disk, datadir.Dir(j.Data).Identity())
	key, err := dir.Key(j.Rand)
	return dir, key, err
}

func (j Joining) request(key ed25519.PrivateKey) (*internalv1.JoinRequest, error) {
	csr, err := identity.NewCSR(key)
	if err != nil {
		return nil, err
	}
	return &internalv1.JoinRequest{
		Token: j.Token.Text(), Csr: csr, Name: j.Name, ApiAddress: j.APIAddress, GossipAddress: j.GossipAddress, Version: j.Version,
	}, nil
}

// ask sends the request to a voter, which it authenticates by the root that the token pins.
func (j Joining) ask(ctx context.Context, req *internalv1.JoinRequest) (*internalv1.JoinResponse, error) {
	dial := j.Dial
	if len(j.Peers) > 0 {
		dial = transport.LimitDetours(j.Peers, dial)
	}
	dialer := transport.NewDialer(transport.DialerConfig{
		Base:      dial,
		TokenRoot: j.Token.Root,
		Verifier:  identity.NewVerifier(identity.Trust{Cluster: j.Token.Cluster, RootDigest: j.Token.Root, Now: j.Now}),
	})
	http := dialer.HTTPClient(transport.WantRole(identity.Voter)) // any receiver of the token could use it
	defer http.CloseIdleConnections()
	random := jitter.New(j.Rand)
	voters := hosts.Union(j.Peers, j.Token.Seeds)
	if len(j.Peers) > 0 { // they may come from the environment and belong to another cluster
		voters = dialer.Nearest(voters)
	}
	client := api.NewClient(api.ClientConfig{HTTP: http, Addresses: voters, Rand: jitter.New(j.Rand), Retrying: j.Retrying})
	// A node accepts a limited number of unauthenticated connections and drops the rest, and an election may
	// interrupt the call. The token is bound to the new member's key when it is used, so a retry is safe whatever
	// the outcome of the first attempt.
	end, stop := context.WithTimeout(ctx, joinRetryTimeout)
	defer stop()
	for {
		resp, err := client.Join.Join(ctx, req)
		if err == nil {
			return resp, nil
		}
		e := fault.Of(api.FromError(err))
		if e.RetryAfter == 0 && e.Code != fault.CodeUnreachable && e.Code != fault.CodeNoQuorum && e.Code != fault.CodeOverload {
			return nil, e
		}
		if j.Retrying != nil {
			j.Retrying(e)
		}
		http.CloseIdleConnections() // many nodes behind one address share few connections
		select {
		case <-end.Done():
			return nil, api.FromError(err)
		case <-time.After(max(e.RetryAfter, joinPause/2) + time.Duration(random.Int63n(int64(joinPause)))):
		}
	}
}

// keepSecrets writes the secrets that only nodes receive: the gossip keys and a voter's issuer.
func (j Joining) keepSecrets(dir *identity.Dir, resp *internalv1.JoinResponse, roots []*x509.Certificate) error {
	for _, k := range resp.GossipKeys {
		if len(k) != gossip.KeyBytes {
			return fault.New(fault.CodeField, "join: the answer has a gossip key with an invalid length of %d bytes", len(k))
		}
	}
	g := secrets.GossipKeys{Version: resp.GossipVersion, Keys: resp.GossipKeys}
	if len(g.Keys) == 0 || len(g.Keys) > gossip.KeyCountMax {
		return fault.New(fault.CodeField, "join: the answer has an invalid number of gossip keys: %d", len(g.Keys))
	}
	if err := g.Write(j.Disk, datadir.Dir(j.Data)); err != nil {
		return err
	}
	if j.Token.Role != identity.Voter {
		return nil
	}
	if len(resp.IssuerKey) != ed25519.SeedSize {
		return fault.New(fault.CodeField, "join: the answer has an issuer's key with an invalid length of %d bytes", len(resp.IssuerKey))
	}
	chain, err := identity.ParseChain(resp.IssuerChain)
	if err != nil {
		return err
	}
	ca, err := identity.NewIssuer(j.Token.Cluster, ed25519.NewKeyFromSeed(resp.IssuerKey), chain, roots, j.Now, j.Rand)
	if err != nil {
		return err
	}
	return dir.SaveIssuer(ca)
}
