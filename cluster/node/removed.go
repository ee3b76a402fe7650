package node

import (
	"context"
	"time"

	"connectrpc.com/connect"

	"rpp-node/cluster/api"
	internalv1 "rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/transport"
)

// standing asks whether this node was removed, when no voter takes its reports. Nobody who was
// removed gets through a handshake to be told: so it asks as a stranger who wants to join, with
// a token that the cluster does not know. Of all answers one is of interest.
func (n *Node) standing(ctx context.Context) error {
	root := n.keeper.Current().Roots()[0]
	t, err := identity.NewToken(n.member.Cluster, n.role, identity.RootDigest(root), n.cfg.Now().Add(time.Minute), seedsOf(union(n.cfg.Peers, n.voterAddresses())), n.cfg.Rand)
	if err != nil {
		return nil
	}
	csr, err := identity.NewCSR(n.key)
	if err != nil {
		return nil
	}
	http := transport.NewDialer(transport.DialerConfig{Base: n.cfg.Dial, Now: n.cfg.Now, Verifier: n.verifier}).HTTPClient(transport.WantRole(identity.Voter))
	defer http.CloseIdleConnections()
	client := api.NewClient(api.ClientConfig{HTTP: http, Addresses: t.Seeds, Rand: n.newRand()})
	ctx, cancel := context.WithTimeout(ctx, reportPause)
	defer cancel()
	_, err = client.Join.Join(ctx, connect.NewRequest(&internalv1.JoinRequest{
		Token: t.Text(), Csr: csr, IssuerCsr: csr, Name: n.member.Name, ApiAddress: n.APIAddress(), GossipAddress: n.GossipAddress(), Version: n.cfg.Version,
		Standing: true,
	}))
	if fault.Is(api.FromError(err), fault.CodeRetired) {
		return fault.New(fault.CodeRetired, "%s is no longer a member of cluster %s: the leader removes pool workers that have shut down or are unreachable", n.member.Name, n.member.Cluster)
	}
	if !fault.Is(api.FromError(err), fault.CodeRevoked) {
		return nil
	}
	return fault.New(fault.CodeRevoked, "%s was removed from cluster %s; neither a start nor --join brings this data directory back", n.member.Name, n.member.Cluster)
}
