package pki

import (
	"context"
	"crypto/x509"
	"slices"
	"time"

	"connectrpc.com/connect"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/identity"
	"rpp-node/cluster/internal/certs"
	"rpp-node/cluster/node/internal/view"
)

// KeepIssuer renews this voter's issuer until ctx is done. Once a day it asks the other voters to sign the
// issuer's key, and takes the best certificate. It also watches the identity directory: an issuer that the root
// has signed there is loaded within seconds, and the other voters then renew from this voter.
func (auth *Authority) KeepIssuer(ctx context.Context) {
	var asked time.Time
	var complete bool // the result of the last call of askForIssuer
	type seen struct {
		files [32]byte
		inUse *identity.CA
	}
	var settled seen // the last state that needed no further action
	for {
		if now := (seen{identity.OpenDir(auth.Self.Disk, auth.Self.Dir.Identity()).IssuerStamp(), auth.Identity.Issuer()}); now != settled {
			if err := auth.Identity.issuerFromDisk(); err != nil {
				auth.Self.Log.Warn("cannot load the issuer from the identity directory", "error", err)
			} else {
				settled = now
			}
		}
		pause := issuerPause
		if ca := auth.Identity.Issuer(); !complete || ca != nil && ca.Under(auth.View.Revoked) {
			pause = issuerAgain
		}
		if now := auth.Self.Now(); now.Sub(asked) >= pause || now.Before(asked) {
			asked = now
			complete = auth.askForIssuer(ctx)
		}
		select {
		case <-ctx.Done():
			return
		case <-auth.Tasks.Next(issuerLook):
		}
	}
}

// askForIssuer asks every other voter to sign this voter's issuer, and switches to the best offer. It returns false
// if that must be repeated soon, because a better offer may exist.
func (auth *Authority) askForIssuer(ctx context.Context) bool {
	key, err := identity.OpenDir(auth.Self.Disk, auth.Self.Dir.Identity()).IssuerKey(auth.Self.Rand)
	if err != nil {
		auth.Self.Log.Warn("cannot renew the issuer certificate", "error", err)
		return false
	}
	csr, err := identity.NewCSR(key)
	if err != nil {
		return false
	}
	held := auth.Identity.Issuer()
	voters := auth.otherVoters()
	best := held
	var roots []*x509.Certificate // to pin with best
	complete := true
	for _, m := range voters {
		ca, offered, err := auth.offeredIssuer(ctx, m.ID, csr)
		if err != nil {
			auth.Self.Log.Debug("issuer", "voter", m.Name, "error", err)
			complete = false
			continue
		}
		if ca.Better(best, auth.View.Revoked) {
			best, roots = ca, offered
		}
	}
	if best != held {
		if err := auth.Identity.replaceIssuer(held, best, roots); err != nil {
			auth.Self.Log.Warn("cannot renew the issuer certificate", "error", err)
			return false
		}
	}
	return complete && auth.areAllOtherVoters(ctx, voters)
}

// otherVoters returns the other voters that this voter knows of.
func (auth *Authority) otherVoters() (voters []*fsm.Member) {
	auth.Machine.View(func(s *fsm.State) {
		for _, m := range s.Members() {
			if m.Role == fsm.RoleVoter && m.ID != auth.Self.ID {
				voters = append(voters, m)
			}
		}
	})
	return voters
}

// areAllOtherVoters reports whether the leader confirms a list from otherVoters. A voter that has just started knows
// only the members of its last snapshot.
func (auth *Authority) areAllOtherVoters(ctx context.Context, voters []*fsm.Member) bool {
	ctx, cancel := context.WithTimeout(ctx, newsPatience)
	defer cancel()
	sameID := func(a, b *fsm.Member) bool { return a.ID == b.ID }
	return auth.Commit.CatchUp(ctx) == nil && slices.EqualFunc(voters, auth.otherVoters(), sameID)
}

// offeredIssuer asks a voter to sign this voter's issuer. It returns the new issuer and the roots to pin with it.
func (auth *Authority) offeredIssuer(ctx context.Context, voter fsm.NodeID, csr []byte) (*identity.CA, []*x509.Certificate, error) {
	c, ok := auth.Peers.Of(voter)
	if !ok {
		return nil, nil, view.ErrNoAddress
	}
	ctx, cancel := context.WithTimeout(ctx, applyTimeout)
	defer cancel()
	resp, err := c.Peer.RenewIssuer(ctx, connect.NewRequest(&internalv1.RenewIssuerRequest{Csr: csr}))
	if err != nil {
		return nil, nil, api.FromError(err)
	}
	chain, roots, err := certs.ParseAnswer(resp.Msg.Chain, resp.Msg.Roots)
	if err != nil {
		return nil, nil, err
	}
	roots = identity.FollowRoots(auth.Keeper.Current().Roots(), roots, chain, auth.Self.Now())
	key, err := identity.OpenDir(auth.Self.Disk, auth.Self.Dir.Identity()).IssuerKey(auth.Self.Rand)
	if err != nil {
		return nil, nil, err
	}
	ca, err := identity.NewIssuer(auth.Self.Cluster, key, chain, roots, auth.Self.Now, auth.Self.Rand)
	return ca, roots, err
}

// RenewIssuer signs another voter's issuer with this voter's issuer.
func (auth *Authority) RenewIssuer(ctx context.Context, caller api.Caller, req *internalv1.RenewIssuerRequest) (*internalv1.RenewIssuerResponse, error) {
	ca := auth.Identity.Issuer()
	if ca == nil {
		return nil, fault.New(fault.CodeIssuer, "node %s cannot issue certificates", auth.Self.Name)
	}
	owner := caller.ID
	if len(req.Owner) > 0 {
		owner = identity.NodeID(req.Owner)
		// The owner may have joined so recently that only the caller knows about it.
		if err := auth.Commit.CatchUp(ctx); err != nil {
			return nil, err
		}
	}
	for _, id := range []identity.NodeID{caller.ID, owner} {
		var voter bool
		auth.Machine.View(func(s *fsm.State) {
			m, ok := s.Member(fsm.NodeID(id))
			voter = ok && m.Role == fsm.RoleVoter
		})
		if !voter {
			return nil, fault.New(fault.CodeDenied, "node %s is not a voter", id.Short())
		}
	}
	chain, err := ca.IssueIssuer(req.Csr, owner)
	if err != nil {
		return nil, err
	}
	return &internalv1.RenewIssuerResponse{Chain: identity.EncodeChain(chain), Roots: identity.EncodeChain(auth.Keeper.Current().Roots())}, nil
}

// IssuerFor signs the issuer of a joining voter. If this voter's certificate chain is too long for that, it asks
// the other voters to sign.
func (auth *Authority) IssuerFor(ctx context.Context, id fsm.NodeID, csr []byte) ([][]byte, error) {
	chain, err := auth.Identity.Issuer().IssueIssuer(csr, identity.NodeID(id))
	if err == nil {
		return identity.EncodeChain(chain), nil
	}
	if !fault.Is(err, fault.CodeIssuer) {
		return nil, err
	}
	for _, m := range auth.otherVoters() {
		c, ok := auth.Peers.Of(m.ID)
		if m.ID == id || !ok {
			continue
		}
		ctx, cancel := context.WithTimeout(ctx, issuerPatience)
		resp, failed := c.Peer.RenewIssuer(ctx, connect.NewRequest(&internalv1.RenewIssuerRequest{Csr: csr, Owner: id[:]}))
		cancel()
		if failed == nil {
			return resp.Msg.Chain, nil
		}
	}
	return nil, err
}
