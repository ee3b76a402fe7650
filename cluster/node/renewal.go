package node

import (
	"context"
	"crypto/x509"
	"errors"
	"slices"
	"time"

	"connectrpc.com/connect"

	"rpp-node/cluster/api"
	internalv1 "rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/identity"
)

// renewer gets certificates: a voter issues its own. A worker, and a voter whose issuer is
// not valid, ask the voters.
type renewer struct{ n *Node }

func (r renewer) Renew(ctx context.Context, csr []byte) (chain, roots []*x509.Certificate, err error) {
	n := r.n
	if ca := n.issuer.Load(); ca != nil && ca.Valid(n.cfg.Now()) {
		chain, err = ca.Issue(csr, identity.Grant{Role: n.role})
		return chain, []*x509.Certificate{ca.Root()}, err
	}
	if n.cluster == nil {
		return nil, nil, fault.New(fault.CodeIssuer, "the issuer of this voter has ended, or is not valid yet")
	}
	var voters addresses
	for _, a := range append([]string{n.cluster.Address()}, n.voterHints()...) {
		if a != n.APIAddress() {
			voters.add(a)
		}
	}
	return firstCertificate(ctx, voters, func(ctx context.Context, address string) (chain, roots []*x509.Certificate, err error) {
		resp, err := n.peers.voterAt(n, address).Peer.Renew(ctx, connect.NewRequest(&internalv1.RenewRequest{Csr: csr}))
		if err != nil {
			return nil, nil, api.FromError(err)
		}
		if chain, roots, err = answered(resp.Msg.Chain, resp.Msg.Roots); err == nil {
			_, err = n.keeper.Answered(chain, roots)
		}
		return chain, roots, err
	})
}

// firstCertificate asks voters until one has given a certificate that is of use: each soon after
// the one before, or at once when that has failed. After a long time without power there may be
// a single voter whose issuer still counts.
func firstCertificate(ctx context.Context, voters []string,
	ask func(ctx context.Context, address string) (chain, roots []*x509.Certificate, err error),
) (chain, roots []*x509.Certificate, err error) {
	if len(voters) == 0 {
		return nil, nil, fault.New(fault.CodeUnreachable, "no address of a voter is known")
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	type answer struct {
		chain, roots []*x509.Certificate
		err          error
	}
	answers := make(chan answer, len(voters))
	var failures []error
	next := time.NewTimer(0)
	defer next.Stop()
	for asked, failed := 0, 0; failed < len(voters); {
		select {
		case <-next.C:
			if asked < len(voters) {
				address := voters[asked]
				asked++
				go func() {
					chain, roots, err := ask(ctx, address)
					answers <- answer{chain, roots, err}
				}()
				next.Reset(renewHeadStart)
			}
		case a := <-answers:
			if a.err == nil {
				return a.chain, a.roots, nil
			}
			failed++
			if !slices.ContainsFunc(failures, func(err error) bool { return err.Error() == a.err.Error() }) {
				failures = append(failures, a.err)
			}
			next.Reset(0)
		case <-ctx.Done():
			return nil, nil, errors.Join(append(failures, ctx.Err())...)
		}
	}
	return nil, nil, errors.Join(failures...)
}

// Renew issues the caller another certificate for the same key.
func (p peerService) Renew(ctx context.Context, caller api.Caller, req *internalv1.RenewRequest) (*internalv1.RenewResponse, error) {
	n := p.n
	if n.issuer.Load() == nil {
		return nil, fault.New(fault.CodeNoLeader, "this node issues no certificates")
	}
	if err := n.mayRenew(ctx, caller.Identity); err != nil {
		return nil, err
	}
	chain, err := n.issuer.Load().Issue(req.Csr, identity.Grant{Role: caller.Role, Tenant: caller.Tenant})
	if err != nil {
		return nil, err
	}
	if id, err := identity.FromCertificate(chain[0], n.member.Cluster); err != nil || id.ID != caller.ID {
		return nil, fault.New(fault.CodeDenied, "csr: it is for another key than the certificate")
	}
	n.record(caller, "certificate.renew", caller.ID.String(), "until", chain[0].NotAfter.UTC().Format(time.RFC3339))
	return &internalv1.RenewResponse{Chain: identity.EncodeChain(chain), Roots: identity.EncodeChain(n.keeper.Current().Roots())}, nil
}

// mayRenew says why somebody gets no other certificate: only members do. A voter that has just
// started knows of none until somebody leads, and nobody can as long as the others have no
// certificates. So it takes the word of its log's latest configuration for who is a voter.
func (n *Node) mayRenew(ctx context.Context, id identity.Identity) error {
	member := func() (known bool) {
		n.machine.View(func(s *fsm.State) {
			m, ok := s.Member(fsm.NodeID(id.ID))
			known = ok && m.Role == fsm.Role(id.Role)
		})
		return known
	}
	if member() {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, newsPatience)
	defer cancel()
	upToDate := n.catchUp(ctx) == nil
	switch {
	case member():
		return nil
	case upToDate:
		return fault.New(fault.CodeRevoked, "no member has this certificate's key")
	case id.Role == identity.Voter:
		for _, s := range n.raft.Servers() {
			if s.ID == id.ID.String() {
				return nil
			}
		}
	}
	return fault.New(fault.CodeNoLeader, "this voter does not know yet who is a member")
}
