package pki

import (
	"context"
	"crypto/x509"
	"errors"
	"slices"
	"time"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/membership/certs"
	"rpp-node/cluster/internal/replication/raft"
	"rpp-node/cluster/network/hosts"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/node/internal/lifecycle"
	"rpp-node/cluster/node/internal/peers"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/node/internal/view"
	"rpp-node/cluster/state/fsm"
)

// Authority renews the node's certificates, and issues certificates to other nodes and to users.
type Authority struct {
	Self     *self.Self
	Tasks    *lifecycle.Group
	Machine  *fsm.Machine // nil on a worker
	Raft     *raft.Node   // nil on a worker
	Keeper   *identity.Keeper
	Commit   self.Committer
	Identity *Identity
	Peers    *peers.Pool
	Recorder self.Recorder
	View     *view.View

	recent recentCertificates
}

// Renewer returns the source of this node's certificates.
func (auth *Authority) Renewer() identity.Renewer { return renewer{auth} }

// renewer gets certificates. A voter issues its own. A worker, and a voter whose issuer is not
// valid, ask the voters.
type renewer struct{ auth *Authority }

// Renew returns a new certificate chain for this node, and the roots to pin with it.
func (r renewer) Renew(ctx context.Context, csr []byte) (chain, roots []*x509.Certificate, err error) {
	auth := r.auth
	if auth.canIssue() {
		return auth.Identity.Renew(ctx, csr)
	}
	var voters hosts.List
	for _, a := range append([]string{auth.Peers.Leader().Address()}, auth.Peers.VoterHints()...) {
		if a != auth.Self.APIAddress {
			voters.Add(a)
		}
	}
	return firstCertificate(ctx, voters, func(ctx context.Context, address string) (chain, roots []*x509.Certificate, err error) {
		resp, err := auth.Peers.VoterAt(address).Peer.Renew(ctx, &internalv1.RenewRequest{Csr: csr})
		if err != nil {
			return nil, nil, api.FromError(err)
		}
		if chain, roots, err = certs.ParseAnswer(resp.Chain, resp.Roots); err == nil {
			_, err = auth.Keeper.Answered(chain, roots)
		}
		return chain, roots, err
	})
}

// firstCertificate asks the voters in turn until one returns a usable certificate. It asks the next voter after
// renewHeadStart, or immediately after a failure. After a long power outage, only a single voter may still have a
// valid issuer.
func firstCertificate(ctx context.Context, voters []string,
	ask func(ctx context.Context, address string) (chain, roots []*x509.Certificate, err error),
) (chain, roots []*x509.Certificate, err error) {
	if len(voters) == 0 {
		return nil, nil, fault.New(fault.CodeUnreachable, "no voter address is known")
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

// Renew returns a later certificate for the caller's existing key.
func (auth *Authority) Renew(ctx context.Context, caller api.Caller, req *internalv1.RenewRequest) (*internalv1.RenewResponse, error) {
	if auth.Identity.Issuer() == nil {
		return nil, fault.New(fault.CodeNoLeader, "this node cannot issue certificates")
	}
	if err := auth.mayRenew(ctx, caller.Identity); err != nil {
		return nil, err
	}
	key, _, err := certs.KeyOfRequest(req.Csr)
	if err != nil {
		return nil, err
	}
	if identity.NodeIDOf(key) != caller.ID {
		return nil, fault.New(fault.CodeDenied, "csr: the key differs from the key of the caller's certificate")
	}
	chain, isNew, err := auth.certificateFor(ctx, caller.Identity, req.Csr)
	if err != nil {
		return nil, err
	}
	if isNew {
		auth.Recorder.Record(caller, "certificate.renew", caller.ID.String(), "until", chain[0].NotAfter.UTC().Format(time.RFC3339))
	}
	return &internalv1.RenewResponse{Chain: identity.EncodeChain(chain), Roots: identity.EncodeChain(auth.Keeper.Current().Roots())}, nil
}

// certificateFor returns the holder's next certificate, and reports whether it was issued for this call.
func (auth *Authority) certificateFor(ctx context.Context, holder identity.Identity, csr []byte) (chain []*x509.Certificate, isNew bool, err error) {
	issuer, grant := auth.Identity.Issuer(), holder.Renewal()
	issue := func() ([]*x509.Certificate, error) {
		if err := api.ChargeAuditRecord(ctx); err != nil {
			return nil, err
		}
		return issuer.Issue(csr, grant)
	}
	if holder.Role.Node() {
		chain, err = issue()
		return chain, true, err
	}
	grant.Lifetime = auth.Self.UserLifetime
	return auth.recent.reuseOrIssue(holder, issuer, auth.Self.Now, issue)
}

// mayRenew returns an error unless the identity is a member. It needs no leader, because no leader can be elected while
// the other voters lack valid certificates.
func (auth *Authority) mayRenew(ctx context.Context, id identity.Identity) error {
	if auth.View.Trust().Lists(id) || id.Role == identity.Voter && auth.View.ExpectsVoter(id.ID) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, memberCatchUpTimeout)
	defer cancel()
	upToDate := auth.Commit.CatchUp(ctx) == nil
	switch {
	case auth.View.Trust().Lists(id):
		return nil
	case upToDate:
		return fault.New(fault.CodeRevoked, "no member has this certificate's key")
	}
	return fault.New(fault.CodeNoLeader, "this voter does not know the cluster's members yet")
}
