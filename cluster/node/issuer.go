package node

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"time"

	"connectrpc.com/connect"

	"rpp-node/cluster/api"
	internalv1 "rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/fsm"
	"rpp-node/cluster/health"
	"rpp-node/cluster/identity"
)

// keepIssuer keeps this voter's issuer from ending. Once a day it asks the other voters to
// sign its key, and takes the best that they have to offer. What the root's holder has signed
// lies in the identity directory one day: it is taken up from there within seconds, and
// spreads from this voter to the others.
func (n *Node) keepIssuer(ctx context.Context) {
	var asked time.Time
	type seen struct {
		files [32]byte
		inUse *identity.CA
	}
	var settled seen // there is nothing more to do about it
	for {
		if now := (seen{identity.OpenDir(n.cfg.Disk, n.dir.identity()).IssuerStamp(), n.issuer.Load()}); now != settled {
			if err := n.issuerFromDisk(); err != nil {
				n.log.Warn("the issuer in the identity directory is not taken up", "error", err)
			} else {
				settled = now
			}
		}
		pause := issuerPause
		if ca := n.issuer.Load(); ca != nil && ca.Under(n.revoked) {
			pause = issuerAgain
		}
		if now := n.cfg.Now(); now.Sub(asked) >= pause || now.Before(asked) {
			asked = now
			if !n.askForIssuer(ctx) {
				asked = now.Add(issuerAgain - issuerPause)
			}
		}
		select {
		case <-ctx.Done():
			return
		case <-n.pace.next(issuerLook):
		}
	}
}

// issuerFromDisk takes up an issuer that somebody has put into the identity directory.
func (n *Node) issuerFromDisk() error {
	dir := identity.OpenDir(n.cfg.Disk, n.dir.identity())
	stored, err := dir.LoadIssuer(n.member.Cluster, n.cfg.Now, n.cfg.Rand)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	if used := n.issuer.Load(); used != nil && stored.Chain()[0].Equal(used.Chain()[0]) {
		return nil
	}
	roots, err := dir.Roots()
	if err != nil {
		return err
	}
	return n.takeIssuer(stored, roots)
}

// takeIssuer has this voter issue certificates with another issuer, the first its own.
func (n *Node) takeIssuer(ca *identity.CA, roots []*x509.Certificate) error {
	n.issuing.Lock()
	defer n.issuing.Unlock()
	old := n.keeper.Current()
	csr, err := identity.NewCSR(old.Key())
	if err != nil {
		return err
	}
	chain, err := ca.Issue(csr, identity.Grant{Role: identity.Voter})
	if err != nil {
		return err
	}
	c, err := identity.NewCredential(n.member.Cluster, old.Key(), chain, roots)
	if err != nil {
		return err
	}
	// The roots come first: without them nobody could read what they have signed.
	dir := identity.OpenDir(n.cfg.Disk, n.dir.identity())
	if err := errors.Join(dir.Save(c), dir.SaveIssuer(ca)); err != nil {
		return err
	}
	n.issuer.Store(ca)
	n.verifier.SetRoots(roots)
	n.log.Info("issuer renewed", "expires", ca.NotAfter(), "issuers_above", ca.Depth()-1)
	return n.keeper.Replace(c)
}

// askForIssuer asks every other voter, and says whether all have answered.
func (n *Node) askForIssuer(ctx context.Context) bool {
	key, err := identity.OpenDir(n.cfg.Disk, n.dir.identity()).IssuerKey(n.cfg.Rand)
	if err != nil {
		n.log.Warn("issuer not renewed", "error", err)
		return true
	}
	csr, err := identity.NewCSR(key)
	if err != nil {
		return true
	}
	var members []*fsm.Member
	n.machine.View(func(s *fsm.State) { members = s.Members() })
	best, roots, answers, others := n.issuer.Load(), []*x509.Certificate(nil), 0, 0
	for _, m := range members {
		if m.Role != fsm.RoleVoter || m.ID == n.id {
			continue
		}
		others++
		ca, offered, err := n.offeredIssuer(ctx, m.ID, csr)
		if err != nil {
			n.log.Debug("issuer", "voter", m.Name, "error", err)
			continue
		}
		answers++
		if ca.Better(best, n.revoked) {
			best, roots = ca, offered
		}
	}
	if roots != nil {
		if err := n.takeIssuer(best, roots); err != nil {
			n.log.Warn("issuer not renewed", "error", err)
		}
	}
	return answers == others && len(members) > 0
}

// offeredIssuer is what a voter makes of this one's issuer, and the roots to pin with it.
func (n *Node) offeredIssuer(ctx context.Context, voter fsm.NodeID, csr []byte) (*identity.CA, []*x509.Certificate, error) {
	c, ok := n.peers.of(n, voter)
	if !ok {
		return nil, nil, errNoAddress
	}
	ctx, cancel := context.WithTimeout(ctx, applyTimeout)
	defer cancel()
	resp, err := c.Peer.RenewIssuer(ctx, connect.NewRequest(&internalv1.RenewIssuerRequest{Csr: csr}))
	if err != nil {
		return nil, nil, api.FromError(err)
	}
	chain, roots, err := answered(resp.Msg.Chain, resp.Msg.Roots)
	if err != nil {
		return nil, nil, err
	}
	roots = identity.FollowRoots(n.keeper.Current().Roots(), roots, chain, n.cfg.Now())
	key, err := identity.OpenDir(n.cfg.Disk, n.dir.identity()).IssuerKey(n.cfg.Rand)
	if err != nil {
		return nil, nil, err
	}
	ca, err := identity.NewIssuer(n.member.Cluster, key, chain, roots, n.cfg.Now, n.cfg.Rand)
	return ca, roots, err
}

// RenewIssuer signs the issuer of another voter with this one's.
func (p peerService) RenewIssuer(ctx context.Context, caller api.Caller, req *internalv1.RenewIssuerRequest) (*internalv1.RenewIssuerResponse, error) {
	n := p.n
	ca := n.issuer.Load()
	if ca == nil {
		return nil, fault.New(fault.CodeIssuer, "node %s issues no certificates", n.member.Name)
	}
	owner := caller.ID
	if len(req.Owner) > 0 {
		owner = identity.NodeID(req.Owner)
		// The caller knows since when the owner is a member.
		if err := n.catchUp(ctx); err != nil {
			return nil, err
		}
	}
	for _, id := range []identity.NodeID{caller.ID, owner} {
		var voter bool
		n.machine.View(func(s *fsm.State) {
			m, ok := s.Member(fsm.NodeID(id))
			voter = ok && m.Role == fsm.RoleVoter
		})
		if !voter {
			return nil, fault.New(fault.CodeDenied, "node %s is no voter", id.Short())
		}
	}
	chain, err := ca.IssueIssuer(req.Csr, owner)
	if err != nil {
		return nil, err
	}
	return &internalv1.RenewIssuerResponse{Chain: identity.EncodeChain(chain), Roots: identity.EncodeChain(n.keeper.Current().Roots())}, nil
}

// issuerFor signs the issuer of a voter that this node lets in. If this one is too far below
// the root for that, another voter does it.
func (n *Node) issuerFor(ctx context.Context, id fsm.NodeID, csr []byte) ([][]byte, error) {
	chain, err := n.issuer.Load().IssueIssuer(csr, identity.NodeID(id))
	if err == nil {
		return identity.EncodeChain(chain), nil
	}
	if !fault.Is(err, fault.CodeIssuer) {
		return nil, err
	}
	var members []*fsm.Member
	n.machine.View(func(s *fsm.State) { members = s.Members() })
	for _, m := range members {
		c, ok := n.peers.of(n, m.ID)
		if m.Role != fsm.RoleVoter || m.ID == n.id || m.ID == id || !ok {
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

// isMember says that whoever shows a certificate has joined, in the role that it names.
func (n *Node) isMember(id identity.Identity) (known bool) {
	if n.machine == nil {
		t := n.known.Load()
		return t != nil && id.Role == identity.Voter && slices.ContainsFunc(t.voters, func(p *internalv1.Peer) bool { return string(p.Id) == string(id.ID[:]) })
	}
	look := func() {
		n.machine.View(func(s *fsm.State) {
			m, ok := s.Member(fsm.NodeID(id.ID))
			known = ok && m.Role == fsm.Role(id.Role) && m.Tenant == id.Tenant
		})
	}
	if look(); !known && n.leader != nil {
		// Who has just joined may be here before the news.
		ctx, cancel := context.WithTimeout(n.ctx, newsPatience)
		defer cancel()
		if n.catchUp(ctx) == nil {
			look()
		}
	}
	return known
}

// issuerFindings tell in time of what only the root's holder can renew.
func (n *Node) issuerFindings() (list []health.Finding) {
	ca := n.issuer.Load()
	if ca == nil {
		return nil
	}
	for _, c := range []struct {
		what, command string
		end           time.Time
	}{{"issuer below the root", "sign", ca.Top().NotAfter}, {"root", "replace", ca.Root().NotAfter}} {
		left := c.end.Sub(n.cfg.Now())
		if left > rootNotice {
			continue
		}
		level := health.Healthy // there is time, and nothing is worse for it
		switch {
		case left <= 0:
			level = health.Unhealthy
		case left < rootUrgent:
			level = health.Degraded
		}
		list = append(list, health.Finding{Level: level, Cause: health.Certificate, Reason: fmt.Sprintf(
			"the %s ends on %s, and every certificate with it: run 'rpp-node root %s', with root.sealed", c.what, c.end.Format(time.DateOnly), c.command)})
	}
	if ca.Under(n.revoked) {
		list = append(list, health.Finding{Level: health.Healthy, Cause: health.Certificate, Reason: "a voter that was removed stands above this one's issuer: run 'rpp-node root sign', with root.sealed"})
	}
	return list
}
