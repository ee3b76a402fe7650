package identity

import "rpp-node/cluster/fault"

// ScopeOf returns how far a role's right to an action reaches. The API's middleware calls it before it
// knows who owns the object of a request, so Allow must still be called afterwards.
func ScopeOf(role Role, action Action) Scope { return rights[action][role] }

// Allow says whether the caller may do it to a thing of that tenant (empty for what
// belongs to none). It does not grant what takes a lease: see AllowHolder. The caller
// has asked, or was told by the handshake, that the identity is not revoked.
func Allow(id Identity, action Action, tenant string) error {
	switch ScopeOf(id.Role, action) {
	case All:
		return nil
	case OwnTenant:
		if tenant == id.Tenant && tenant != "" {
			return nil
		}
		return fault.New(fault.CodeDenied, "the %s of tenant %s may not call %s for tenant %q", id.Role, id.Tenant, action, tenant)
	case OwnLease:
		return fault.New(fault.CodeNoLease, "the role %s may call %s only while it holds a lease", id.Role, action)
	}
	return denied(id, action)
}

// AllowHolder is Allow for what a lease may grant: holds says that the caller has the
// lease on the very thing.
func AllowHolder(id Identity, action Action, holds bool) error {
	switch ScopeOf(id.Role, action) {
	case All:
		return nil
	case OwnLease:
		if holds {
			return nil
		}
		return fault.New(fault.CodeNoLease, "%s %s does not hold the lease for %s", id.Role, id.ID.Short(), action)
	}
	return denied(id, action)
}

func denied(id Identity, action Action) error {
	if id.Role == Anonymous {
		return fault.New(fault.CodeUnauthenticated, "%s requires a client certificate", action)
	}
	return fault.New(fault.CodeDenied, "the role %s may not call %s", id.Role, action)
}
