package pki

import (
	"context"

	"rpp-node/cluster/identity"
)

// RefreshWith sets the function that brings the node's view of the members up to date. A member
// that has just joined may call before this node has heard of it, so a handshake uses the function
// before it refuses a certificate.
func (own *Identity) RefreshWith(refresh func(context.Context) bool) { own.refresh.Store(&refresh) }

// confirm reports whether known holds now, or after the view has been refreshed.
func (own *Identity) confirm(known func() bool) bool {
	if known() {
		return true
	}
	refresh := own.refresh.Load()
	ctx, cancel := context.WithTimeout(own.Tasks.Context(), newsPatience)
	defer cancel()
	return refresh != nil && (*refresh)(ctx) && known()
}

// isMember reports whether the holder of a certificate has joined in the role that the certificate
// names. A worker can confirm only voters.
func (own *Identity) isMember(id identity.Identity) bool {
	if own.Self.Role != identity.Voter {
		return own.View.IsMember(id)
	}
	return own.confirm(func() bool { return own.View.IsMember(id) })
}

// isWorker reports whether a worker is still a member.
func (own *Identity) isWorker(id identity.NodeID) bool {
	return own.confirm(func() bool { return own.View.OnRoster(id) })
}
