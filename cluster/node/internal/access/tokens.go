package access

import (
	"context"
	"io"
	"slices"
	"time"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/node/internal/view"
	"rpp-node/cluster/state/fsm"
)

// CreateToken creates a join token. Under dual control, a token for a voter or an operator needs approval.
func (ctl *Control) CreateToken(ctx context.Context, caller api.Caller, req *rppv1.CreateTokenRequest) (*rppv1.CreateTokenResponse, error) {
	role, err := identity.ParseRole(req.Role)
	if err != nil {
		return nil, fault.New(fault.CodeField, "role: %w", err)
	}
	if (role == identity.Validator) != (req.Tenant != "") {
		return nil, fault.New(fault.CodeField, "tenant: required for the validator role, and not allowed for other roles")
	}
	ttl := time.Duration(req.TtlMs) * time.Millisecond
	if ttl == 0 {
		ttl = tokenLifetime
	}
	if role == identity.Voter && ctl.Identity.Issuer() == nil {
		return nil, fault.New(fault.CodeIssuer, "this node cannot admit a voter because it has no intermediate CA")
	}
	if needsApproval(fsm.Role(role)) {
		// Dual control must not be turned on between the approval check and the creation of the token.
		ctl.mu.Lock()
		defer ctl.mu.Unlock()
		if err := ctl.RequireApproval(ctx, caller, "create a token for one %s, good for %s", role, ttl); err != nil {
			return nil, err
		}
	}
	expires := ctl.Self.Now().Add(ttl)
	t, err := identity.NewToken(ctl.Self.Cluster, role, identity.RootDigest(ctl.Keeper.Current().Root()), expires, view.Seeds(ctl.View.VoterAddresses()), ctl.secretSource(caller))
	if err != nil {
		return nil, err
	}
	var create fsm.Command = &fsm.CreateToken{
		ID: t.ID.String(), SecretHash: t.SecretHash(), Role: fsm.Role(role), Tenant: req.Tenant, ExpiresMS: expires.UnixMilli(),
	}
	if req.Pool != "" {
		create = &fsm.CreatePoolToken{ID: t.ID.String(), SecretHash: t.SecretHash(), Pool: req.Pool, Limit: req.Limit, ExpiresMS: expires.UnixMilli()}
	}
	note := fsm.NewAuditNote("token.create", t.ID.String(), "role", req.Role, "tenant", req.Tenant, "pool", req.Pool)
	result, err := ctl.Commit.Finish(ctx, caller, create, note, nil)
	if err == nil && result.Repeated {
		t.Expires, err = ctl.storedExpiry(caller, t)
	}
	if err != nil {
		return nil, err
	}
	return &rppv1.CreateTokenResponse{Token: t.Text(), Id: t.ID.String(), ExpiresMs: t.Expires.UnixMilli(), Pool: req.Pool}, nil
}

// secretSource returns the source of a token's ID and secret. The log must not contain the secret, so each attempt of
// a request derives it again.
func (ctl *Control) secretSource(caller api.Caller) io.Reader {
	issuer := ctl.Identity.Issuer()
	if issuer == nil || caller.Request == [32]byte{} {
		return ctl.Self.Rand
	}
	h := blake3.NewDeriveKey("rpp-node join token 1")
	h.Write(issuer.Seed())
	h.Write(caller.Request[:])
	return h.Digest()
}

// storedExpiry returns the expiry of a token that an earlier attempt has created.
func (ctl *Control) storedExpiry(caller api.Caller, t identity.Token) (time.Time, error) {
	var tokens []fsm.Token
	ctl.Machine.View(func(s *fsm.State) { tokens = s.Tokens() })
	for _, k := range tokens {
		if k.ID == t.ID.String() {
			return time.UnixMilli(k.ExpiresMS).UTC(), nil
		}
	}
	err := fault.New(fault.CodeNoEntry, "this request has created token %s, but that token has ended or the issuer has changed since", ctl.Commit.Outcome(caller).Subject)
	err.Remedy = "create another token"
	return time.Time{}, err
}

// needsApproval reports whether dual control covers the tokens for a role.
func needsApproval(role fsm.Role) bool { return role == fsm.RoleVoter || role == fsm.RoleOperator }

// revokeTokens revokes the matching tokens that can still be used to join.
func (ctl *Control) revokeTokens(ctx context.Context, caller api.Caller, why string, match func(fsm.Token) bool) (ids []string, err error) {
	var tokens []fsm.Token
	ctl.Machine.View(func(s *fsm.State) {
		tokens = slices.DeleteFunc(s.Tokens(), func(t fsm.Token) bool {
			_, joined := s.Member(t.SpentBy)
			return joined || !t.Spent && t.ExpiresMS <= s.NowMS() || s.IsRevoked(t.SpentBy) || !match(t)
		})
	})
	for _, t := range tokens {
		note := fsm.NewAuditNote("token.revoke", t.ID, "reason", why)
		if _, err := ctl.Commit.Step(ctx, caller, &fsm.RevokeToken{ID: t.ID}, note); err != nil && !fault.Is(err, fault.CodeNoEntry) {
			return ids, err
		}
		ids = append(ids, t.ID)
	}
	return ids, nil
}

// RevokeTokensOf revokes the tokens of a member that is being removed.
func (ctl *Control) RevokeTokensOf(ctx context.Context, caller api.Caller, member fsm.NodeID, keepPoolTokens bool) ([]string, error) {
	return ctl.revokeTokens(ctx, caller, "its creator is removed", func(t fsm.Token) bool {
		creator, ok := t.Creator()
		return ok && creator == member && (t.Pool == "" || !keepPoolTokens)
	})
}

// ListTokens lists the join tokens, without their secrets.
func (ctl *Control) ListTokens(ctx context.Context, _ api.Caller, _ *rppv1.ListTokensRequest) (*rppv1.ListTokensResponse, error) {
	if err := ctl.Commit.Linearize(ctx); err != nil {
		return nil, err
	}
	resp := &rppv1.ListTokensResponse{}
	ctl.Machine.View(func(s *fsm.State) {
		for _, t := range s.Tokens() {
			m := &rppv1.Token{Id: t.ID, Role: t.Role.String(), Tenant: t.Tenant, ExpiresMs: t.ExpiresMS, CreatedBy: t.CreatedBy}
			if t.Pool != "" {
				m.Pool, m.Limit, m.Workers = t.Pool, t.Limit, uint32(s.PoolSize(t.Pool))
			}
			if t.Spent {
				m.SpentBy = t.SpentBy.String()
			}
			resp.Tokens = append(resp.Tokens, m)
		}
	})
	return resp, nil
}

// RevokeToken revokes a join token.
func (ctl *Control) RevokeToken(ctx context.Context, caller api.Caller, req *rppv1.RevokeTokenRequest) (*rppv1.RevokeTokenResponse, error) {
	resp := &rppv1.RevokeTokenResponse{}
	note := fsm.NewAuditNote("token.revoke", req.Id)
	if _, err := ctl.Commit.Finish(ctx, caller, &fsm.RevokeToken{ID: req.Id}, note, resp); err != nil {
		return nil, err
	}
	return resp, nil
}
