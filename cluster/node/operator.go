package node

import (
	"context"
	"crypto/ed25519"
	"crypto/x509"
	"errors"
	"fmt"
	"slices"
	"time"

	"connectrpc.com/connect"

	"rpp-node/cluster/api"
	internalv1 "rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/transport"
)

// AdmitOperator issues an operator's certificate on a voter's word. A voter's key could sign
// one by itself; this way the cluster has agreed to it, and the audit log has it.
func (p peerService) AdmitOperator(ctx context.Context, caller api.Caller, req *internalv1.AdmitOperatorRequest) (*internalv1.AdmitOperatorResponse, error) {
	n := p.n
	if n.issuer.Load() == nil {
		return nil, fault.New(fault.CodeIssuer, "node %s issues no certificates", n.member.Name)
	}
	if err := n.linearize(ctx); err != nil {
		return nil, err
	}
	key, spki, err := csrKey(req.Csr)
	if err != nil {
		return nil, err
	}
	id := fsm.NodeID(identity.NodeIDOf(key))
	put := &fsm.PutMember{NodeID: id, Name: personName(identity.Operator, id), Role: fsm.RoleOperator, PublicKey: spki, Version: n.cfg.Version}
	var votes bool
	var known *fsm.Member
	n.machine.View(func(s *fsm.State) {
		votes = slices.Contains(s.Voters(), fsm.NodeID(caller.ID))
		known, _ = s.Member(id)
	})
	switch {
	case !votes:
		return nil, fault.New(fault.CodeDenied, "node %s does not vote: only a voter's word lets an operator in", caller.ID.Short())
	case known != nil && known.Role != fsm.RoleOperator:
		return nil, fault.New(fault.CodeDenied, "csr: %s has the key, who is a %s", known.Name, known.Role)
	}
	if err := n.founded(ctx); err != nil {
		return nil, err
	}
	if _, err := n.propose(ctx, caller, put); err != nil {
		return nil, err
	}
	chain, err := n.issuer.Load().Issue(req.Csr, identity.Grant{Role: identity.Operator})
	if err != nil {
		return nil, err
	}
	n.record(caller, "operator.admit", put.Name, "until", chain[0].NotAfter.UTC().Format(time.RFC3339))
	return &internalv1.AdmitOperatorResponse{Chain: identity.EncodeChain(chain), Roots: identity.EncodeChain(n.keeper.Current().Roots())}, nil
}

// Readmit gives the data directory of a voter an operator whose certificate is good, whatever
// became of the one that it had: the cluster takes the voter's word. o.Dir is not used.
func Readmit(ctx context.Context, data string, o Calling) (identity.Identity, error) {
	m, voter, err := asVoter(data, o)
	if err != nil {
		return identity.Identity{}, err
	}
	addresses := o.Addresses
	if len(addresses) == 0 {
		addresses = m.Voters
	}
	http := transport.NewDialer(transport.DialerConfig{
		Base: o.Dial, Credentials: fixed{voter}, Now: o.Now,
		Verifier: identity.NewVerifier(identity.Trust{Cluster: m.Cluster, Roots: voter.Roots(), Now: o.Now}),
	}).HTTPClient(transport.WantRole(identity.Voter))
	defer http.CloseIdleConnections()
	client := api.NewClient(api.ClientConfig{HTTP: http, Addresses: addresses, Rand: newRand(o.Rand)})

	home := OperatorDir(data)
	dir := identity.OpenDir(o.Disk, layout(home).identity())
	key, err := dir.Key(o.Rand)
	if err != nil {
		return identity.Identity{}, err
	}
	csr, err := identity.NewCSR(key)
	if err != nil {
		return identity.Identity{}, err
	}
	resp, err := client.Peer.AdmitOperator(ctx, connect.NewRequest(&internalv1.AdmitOperatorRequest{Csr: csr}))
	if fault.Is(err, fault.CodeRevoked) {
		return identity.Identity{}, fmt.Errorf("the operator in %[1]s was removed from the cluster, and stays so: to have another, move %[1]s away and renew again: %[2]w", home, err)
	}
	if err != nil {
		return identity.Identity{}, err
	}
	c, err := credentialOf(m.Cluster, key, resp.Msg, voter.Roots(), o.Now())
	if err != nil {
		return identity.Identity{}, err
	}
	if err := dir.Save(c); err != nil {
		return identity.Identity{}, err
	}
	if _, err := ReadMembership(o.Disk, home); errors.Is(err, ErrNotMember) {
		own := Membership{
			Cluster: m.Cluster, Name: "operator", Role: identity.Operator.String(), ChainID: m.ChainID, SecurityFloor: m.SecurityFloor, Voters: addresses,
		}
		return c.Identity(), own.write(o.Disk, home)
	}
	return c.Identity(), nil
}

// asVoter is what the node of a data directory proves itself with. Its certificate may have
// ended while the node was down: with its issuer it makes another, for this call.
func asVoter(data string, o Calling) (*Membership, *identity.Credential, error) {
	m, err := ReadMembership(o.Disk, data)
	if err != nil {
		return nil, nil, err
	}
	if m.Role != identity.Voter.String() {
		return nil, nil, fmt.Errorf("%s holds a %s: only a voter's directory brings an operator back", data, m.Role)
	}
	dir := identity.OpenDir(o.Disk, layout(data).identity())
	c, err := dir.Load(m.Cluster)
	if err != nil || !c.Invalid(o.Now()) {
		return m, c, err
	}
	issuer, err := dir.LoadIssuer(m.Cluster, o.Now, o.Rand)
	if err != nil {
		return nil, nil, err
	}
	csr, err := identity.NewCSR(c.Key())
	if err != nil {
		return nil, nil, err
	}
	chain, err := issuer.Issue(csr, identity.Grant{Role: identity.Voter})
	if err != nil {
		return nil, nil, err
	}
	c, err = identity.NewCredential(m.Cluster, c.Key(), chain, c.Roots())
	return m, c, err
}

// credentialOf is the credential that a cluster has answered with to whoever pins some roots.
func credentialOf(cluster string, key ed25519.PrivateKey, answer interface {
	GetChain() [][]byte
	GetRoots() [][]byte
}, pinned []*x509.Certificate, now time.Time) (*identity.Credential, error) {
	chain, roots, err := answered(answer.GetChain(), answer.GetRoots())
	if err != nil {
		return nil, err
	}
	return identity.NewCredential(cluster, key, chain, identity.FollowRoots(pinned, roots, chain, now))
}

// answered reads a chain and the roots of whoever signed it. What they are worth is still to
// be checked.
func answered(chain, roots [][]byte) (c, r []*x509.Certificate, err error) {
	if c, err = identity.ParseChain(chain); err == nil && len(roots) > 0 {
		r, err = identity.ParseChain(roots)
	}
	return c, r, err
}
