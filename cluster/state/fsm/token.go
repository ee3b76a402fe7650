package fsm

import (
	"crypto/subtle"
	"encoding/hex"
	"maps"
	"strings"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/wire"
)

// Token is a join token: a secret that admits one node or user to the cluster. A pool token can instead be used
// repeatedly, by the workers of one pool (pool.go). The state holds only the digest of the secret.
type Token struct {
	ID         string
	SecretHash Digest
	Role       Role   // the role of the new member
	Tenant     string // set only for RoleValidator, the role of users who submit jobs
	ExpiresMS  int64
	CreatedBy  string
	CreatedMS  int64
	Spent      bool
	SpentBy    NodeID
	SpentMS    int64
	Pool       string // empty unless this is a pool token; from log version 4 on
	Limit      uint32 // the maximum number of members of the pool
}

// serialize writes or reads the fields of log version 1. Snapshot.serializeMembership adds Pool and Limit.
func (k *Token) serialize(w *wire.Coder) {
	w.Text(&k.ID, maxIDBytes, "token")
	w.Fixed(k.SecretHash[:], "secret hash")
	wire.Enum(w, &k.Role, RoleVoter, RoleAuditor, "role")
	w.Text(&k.Tenant, maxNameBytes, "tenant")
	w.Millis(&k.ExpiresMS, "expires")
	w.Text(&k.CreatedBy, maxActorBytes, "created by")
	w.Millis(&k.CreatedMS, "created")
	w.Bool(&k.Spent, "spent")
	w.Fixed(k.SpentBy[:], "spent by")
	w.Millis(&k.SpentMS, "spent at")
}

// CreateToken creates a single-use join token.
type CreateToken struct {
	Header
	ID         string
	SecretHash Digest
	Role       Role
	Tenant     string
	ExpiresMS  int64
}

func (*CreateToken) kind() kind { return kindCreateToken }

func (c *CreateToken) serialize(w *wire.Coder) {
	w.Text(&c.ID, maxIDBytes, "token")
	w.Fixed(c.SecretHash[:], "secret hash")
	wire.Enum(w, &c.Role, RoleVoter, RoleAuditor, "role")
	w.Text(&c.Tenant, maxNameBytes, "tenant")
	w.Millis(&c.ExpiresMS, "expires")
}

func (c *CreateToken) apply(t *transition) *fault.Error {
	return t.addToken(&Token{ID: c.ID, SecretHash: c.SecretHash, Role: c.Role, Tenant: c.Tenant, ExpiresMS: c.ExpiresMS})
}

// addToken validates and stores a new token. Adding the same token again succeeds without a change.
func (t *transition) addToken(k *Token) *fault.Error {
	if old := t.tokens[k.ID]; old != nil {
		sameRights := old.Role == k.Role && old.Tenant == k.Tenant && old.Pool == k.Pool && old.Limit == k.Limit
		if old.SecretHash == k.SecretHash && sameRights {
			return nil
		}
		return fault.New(fault.CodeNameTaken, "token %s already exists", k.ID)
	}
	k.CreatedBy, k.CreatedMS = t.actor, t.nowMS
	switch {
	case k.ID == "":
		return fault.New(fault.CodeField, "token: must not be empty")
	case (k.Role == RoleValidator) != (k.Tenant != ""):
		return fault.New(fault.CodeField, "tenant: required for a validator, and not allowed for other roles")
	case k.ExpiresMS <= t.nowMS:
		return fault.New(fault.CodeField, "expires: must be in the future")
	case len(t.tokens) >= maxTokens:
		return fault.New(fault.CodeTooBig, "the limit of %d tokens is reached: revoke some tokens", maxTokens)
	case t.logVersion() >= orphanedTokensVersion && t.IsOrphaned(*k):
		return fault.New(fault.CodeRevoked, "the creator of the token was removed from the cluster")
	}
	t.tokens[k.ID] = k
	t.emit(Event{Kind: TokensChanged})
	return nil
}

// Creator returns the ID of the member that created the token. It parses CreatedBy, which is normally the URI in that
// member's certificate, and whose path ends with the ID in hexadecimal. ok is false if CreatedBy has another form.
func (k Token) Creator() (id NodeID, ok bool) {
	uri, _, _ := strings.Cut(k.CreatedBy, "?")
	b, err := hex.DecodeString(uri[strings.LastIndexByte(uri, '/')+1:])
	if err != nil || len(b) != len(id) {
		return id, false
	}
	return NodeID(b), true
}

// IsOrphaned reports whether the creator of a token was removed from the cluster.
func (s *State) IsOrphaned(k Token) bool {
	id, ok := k.Creator()
	return ok && s.revoked[id] != nil
}

// dropOrphanedTokens removes the tokens whose creators were removed.
func (t *transition) dropOrphanedTokens() {
	before := len(t.tokens)
	maps.DeleteFunc(t.tokens, func(_ string, k *Token) bool { return t.IsOrphaned(*k) })
	if len(t.tokens) < before {
		t.emit(Event{Kind: TokensChanged})
	}
}

// UsableToken returns the token with which newcomer wants to join at the time atMS, or the reason why newcomer cannot
// join with it. A spent token stays usable for the node that spent it, even after its expiry, so that an interrupted
// join can be retried.
func (s *State) UsableToken(id string, secretHash Digest, newcomer NodeID, atMS int64) (Token, *fault.Error) {
	k := s.tokens[id]
	switch {
	case k == nil || subtle.ConstantTimeCompare(k.SecretHash[:], secretHash[:]) != 1:
		return Token{}, fault.New(fault.CodeToken, "no such token")
	case s.LogVersion() >= orphanedTokensVersion && s.IsOrphaned(*k):
		return Token{}, OrphanedTokenError(id)
	case s.revoked[newcomer] != nil:
		return Token{}, fault.New(fault.CodeRevoked, "node %s was removed from the cluster", newcomer)
	case k.Spent && k.SpentBy != newcomer:
		return Token{}, fault.New(fault.CodeTokenSpent, "token %s has already been used", id)
	// The state's clock advances only with the log, so it may be behind atMS.
	case !k.Spent && max(s.nowMS, atMS) >= k.ExpiresMS:
		return Token{}, fault.New(fault.CodeTokenExpired, "token %s has expired", id)
	}
	return *k, nil
}

// OrphanedTokenError returns the error for a token whose creator was removed.
func OrphanedTokenError(id string) *fault.Error {
	return fault.New(fault.CodeToken, "token %s is invalid, because its creator was removed from the cluster", id)
}

// SpendToken uses up a single-use token for a joining node. If several nodes present the same token, the first command
// in the log wins. The winning node may repeat the command.
type SpendToken struct {
	Header
	ID         string
	SecretHash Digest
	Node       NodeID
}

func (*SpendToken) kind() kind { return kindSpendToken }

func (c *SpendToken) serialize(w *wire.Coder) {
	w.Text(&c.ID, maxIDBytes, "token")
	w.Fixed(c.SecretHash[:], "secret hash")
	w.Fixed(c.Node[:], "node")
}

func (c *SpendToken) apply(t *transition) *fault.Error {
	k, err := t.UsableToken(c.ID, c.SecretHash, c.Node, t.commandTimeMS)
	if err != nil {
		return err
	}
	if k.Pool != "" {
		return fault.New(fault.CodeToken, "token %s is a pool token, which cannot be used as a single-use token", c.ID)
	}
	if !k.Spent {
		k.Spent, k.SpentBy, k.SpentMS = true, c.Node, t.nowMS
		stored := k // The state must not share its record with the result.
		t.tokens[c.ID] = &stored
		t.emit(Event{Kind: TokensChanged})
	}
	t.result.Token = &k
	return nil
}

// RevokeToken removes a token.
type RevokeToken struct {
	Header
	ID string
}

func (*RevokeToken) kind() kind { return kindRevokeToken }

func (c *RevokeToken) serialize(w *wire.Coder) { w.Text(&c.ID, maxIDBytes, "token") }

func (c *RevokeToken) apply(t *transition) *fault.Error {
	if t.tokens[c.ID] == nil {
		return fault.New(fault.CodeNoEntry, "token %s does not exist", c.ID)
	}
	delete(t.tokens, c.ID)
	t.emit(Event{Kind: TokensChanged})
	return nil
}
