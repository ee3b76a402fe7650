package members

import (
	"context"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/membership/certs"
	"rpp-node/cluster/internal/membership/secrets"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/node/internal/self"
	"rpp-node/cluster/node/internal/view"
	"rpp-node/cluster/state/fsm"
)

// Admission implements JoinService.
type Admission struct {
	Self      *self.Self
	Machine   *fsm.Machine
	Keeper    *identity.Keeper
	Commit    self.Committer
	Discovery Discovery
	Identity  Identity
	Manager   *Manager
	Policy    Policy
	View      *view.View
}

// newcomer is a joining node or user that has presented a usable token.
type newcomer struct {
	*internalv1.JoinRequest
	id    fsm.NodeID
	spki  []byte
	token fsm.Token
}

// Join admits a node or user that has an unused token or a pool token. Every step is idempotent for the same
// caller, so an interrupted join can be retried.
func (adm *Admission) Join(ctx context.Context, _ api.Caller, req *internalv1.JoinRequest) (*internalv1.JoinResponse, error) {
	if adm.Identity.Issuer() == nil {
		return nil, fault.New(fault.CodeIssuer, "node %s cannot issue certificates", adm.Self.Name)
	}
	c, err := adm.identify(ctx, req)
	if err != nil {
		return nil, err
	}
	role, name := identity.Role(c.token.Role), req.Name
	if !role.Node() {
		name = view.UserName(role, c.id)
	}
	// The newcomer's first trust record must list this voter. After a removal or a recovery, the newcomer would
	// otherwise refuse the only node that can give it a later record.
	if err := adm.Manager.registerSelf(ctx); err != nil {
		return nil, err
	}
	if err := adm.Commit.Upgraded(ctx); err != nil {
		return nil, err
	}
	if err := adm.makePlace(ctx, c); err != nil {
		return nil, err
	}
	who := "rpp://" + adm.Self.Cluster + "/newcomer/" + c.id.String()
	if c.token.Pool == "" {
		if _, err := adm.Commit.ProposeAs(ctx, who, &fsm.SpendToken{ID: c.token.ID, SecretHash: c.token.SecretHash, Node: c.id}); err != nil {
			return nil, err
		}
	}
	note := fsm.NewAuditNote("node.join", name, "role", role.String(), "token", c.token.ID, "pool", c.token.Pool)
	if _, err := adm.Commit.StepAs(ctx, who, c.command(name), note); err != nil {
		return nil, err
	}
	if role == identity.Worker {
		adm.Manager.fleet.Joined(c.id)
	}
	return adm.issueCredentials(role, c.token.Tenant, c.id, req)
}

// command returns the command that makes the newcomer a member.
func (c *newcomer) command(name string) fsm.Command {
	t := c.token
	if t.Pool != "" {
		return &fsm.JoinPool{
			Token: t.ID, SecretHash: t.SecretHash, Name: name, PublicKey: c.spki,
			APIAddress: c.ApiAddress, GossipAddress: c.GossipAddress, Version: c.Version,
		}
	}
	return &fsm.PutMember{
		NodeID: c.id, Name: name, Role: t.Role, Tenant: t.Tenant, PublicKey: c.spki,
		APIAddress: c.ApiAddress, GossipAddress: c.GossipAddress, Version: c.Version,
	}
}

// identify validates the newcomer's public key, token and request. It changes no state.
func (adm *Admission) identify(ctx context.Context, req *internalv1.JoinRequest) (*newcomer, error) {
	t, err := identity.ParseToken(req.Token)
	if err != nil {
		return nil, err
	}
	if t.Cluster != adm.Self.Cluster {
		return nil, fault.New(fault.CodeWrongCluster, "the token is for cluster %q, but this is cluster %q", t.Cluster, adm.Self.Cluster)
	}
	key, spki, err := certs.KeyOfRequest(req.Csr)
	if err != nil {
		return nil, err
	}
	if err := adm.Commit.Linearize(ctx); err != nil {
		return nil, err
	}
	c := &newcomer{JoinRequest: req, id: fsm.NodeID(identity.NodeIDOf(key)), spki: spki}
	var refusal *fault.Error
	adm.Machine.View(func(s *fsm.State) {
		_, member := s.Member(c.id)
		switch {
		case s.IsRevoked(c.id):
			refusal = fault.New(fault.CodeRevoked, "node %s was removed", c.id)
		case req.Standing && t.Role == identity.Worker && !member:
			refusal = fault.New(fault.CodeRetired, "worker %s is not a member", c.id)
		default:
			c.token, refusal = s.UsableToken(t.ID.String(), t.SecretHash(), c.id, adm.Self.Now().UnixMilli())
		}
		if refusal == nil && s.IsOrphaned(c.token) { // the state machine checks this only from log version 4
			refusal = fsm.OrphanedTokenError(c.token.ID)
		}
	})
	if refusal != nil {
		return nil, refusal
	}
	role := identity.Role(c.token.Role)
	if role.Node() {
		if err := adm.checkNode(c); err != nil {
			return nil, err
		}
	}
	if role != t.Role {
		return nil, fault.New(fault.CodeToken, "the token names role %s, but it was created for a different role", t.Role)
	}
	return c, nil
}

// issueCredentials issues the newcomer's certificate. A node also gets the gossip keys, the seeds and the trust record,
// and a voter also gets the issuer.
func (adm *Admission) issueCredentials(role identity.Role, tenant string, id fsm.NodeID, req *internalv1.JoinRequest) (*internalv1.JoinResponse, error) {
	issuer := adm.Identity.Issuer()
	grant := identity.Grant{Role: role, Tenant: tenant}
	if role == identity.Voter {
		grant.Sponsorship = adm.Keeper.Current().Sponsor(identity.NodeID(id))
	}
	chain, err := issuer.Issue(req.Csr, grant)
	if err != nil {
		return nil, err
	}
	resp := &internalv1.JoinResponse{
		Chain: identity.EncodeChain(chain), Roots: identity.EncodeChain(adm.Keeper.Current().Roots()),
		Cluster: adm.Self.Cluster, ChainId: adm.Self.ChainID, SecurityFloor: adm.Policy.SecurityFloor(), Voters: view.Seeds(adm.View.VoterAddresses()),
	}
	if !role.Node() {
		return resp, nil
	}
	g, err := secrets.ReadGossipKeys(adm.Self.Disk, adm.Self.Dir)
	if err != nil {
		return nil, err
	}
	resp.GossipKeys, resp.GossipVersion = g.Keys, g.Version
	resp.Trust = adm.View.OwnTrust().Message()
	resp.Seeds = view.Seeds(append([]string{adm.Self.GossipAddress}, adm.Discovery.GossipSeeds()...))
	if role != identity.Voter {
		return resp, nil
	}
	resp.Settings = adm.Policy.Applied().Inheritable()
	resp.IssuerChain = identity.EncodeChain(issuer.IssuerChain())
	resp.IssuerKey = issuer.Seed()
	return resp, nil
}
