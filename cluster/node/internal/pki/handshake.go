package pki

import (
	"context"

	"rpp-node/cluster/internal/membership/trust"
	"rpp-node/cluster/network/identity"
)

// RefreshWith sets the function that brings the node's view of the members up to date. A member
// that has just joined may call before this node has heard of it, so a handshake uses the function
// before it refuses a certificate.
func (own *Identity) RefreshWith(refresh func(context.Context) bool) { own.refresh.Store(&refresh) }

// refreshCall is one call of the refresh function.
type refreshCall struct {
	done chan struct{}
	ok   bool // set before done is closed
}

// confirm reports whether known holds now, or after the view has been refreshed.
func (own *Identity) confirm(known func() bool) bool {
	if known() {
		return true
	}
	if ok, shared := own.refreshView(); ok && shared && !known() { // That refresh may have begun before the member joined.
		own.refreshView()
	}
	return known() // The view also learns of members while a refresh fails.
}

// refreshView refreshes the view, or shares the result of a refresh that is running. A refresh dials
// the leader's address, where an unknown node may answer. If that handshake started another refresh,
// the node would dial without end.
func (own *Identity) refreshView() (ok, shared bool) {
	refresh := own.refresh.Load()
	if refresh == nil {
		return false, false
	}
	ctx, cancel := context.WithTimeout(own.Tasks.Context(), memberCatchUpTimeout)
	defer cancel()
	call := &refreshCall{done: make(chan struct{})}
	for !own.refreshing.CompareAndSwap(nil, call) {
		if running := own.refreshing.Load(); running != nil {
			select {
			case <-running.done:
				return running.ok, true
			case <-ctx.Done():
				return false, true
			}
		}
	}
	call.ok = (*refresh)(ctx)
	own.refreshing.Store(nil)
	close(call.done)
	return call.ok, false
}

// admit decides a handshake.
func (own *Identity) admit(id identity.Identity) error {
	known := func() bool { return own.View.Decide(id) != trust.Unknown }
	if id.Role != identity.Voter || own.Self.Role == identity.Voter {
		own.confirm(known)
	} else if !known() { // A worker's refresh is a report, and this handshake may be part of a report.
		own.metStranger.Store(true)
	}
	return own.View.Admit(id)
}
