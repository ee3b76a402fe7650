package api

import (
	"context"

	"rpp-node/cluster/internal/base/share"
	"rpp-node/cluster/network/identity"
)

// Caller describes the sender of a request, as this node has verified it.
type Caller struct {
	identity.Identity

	// Forwarded is true if a voter forwarded the call to this node. Via is then that voter.
	Forwarded bool
	Via       identity.NodeID

	// Origin is the caller's network address, or empty. Do not base decisions on it, because for a forwarded call it is
	// merely what the voter has reported.
	Origin string

	// Request identifies a mutation, and is equal in all its attempts (see request.go). It is zero if the call has no
	// request ID, or if the server does not remember requests.
	// It must not be stored or logged, because secrets are derived from it.
	Request [32]byte
}

type callKey struct{}

// call is the server's state for one request. ServeHTTP puts it into the request's context. Only the goroutine that
// serves the request writes it.
type call struct {
	caller    Caller
	route     *route
	resent    bool   // the client is repeating an attempt that may have taken effect; see resentSuffix
	errorCode string // the code of the error that Server.toWire has converted; empty if there is none

	// forwardedToLeader is true if the call was forwarded. errorCode is then set only if the forwarding has failed.
	forwardedToLeader bool

	chargeRecord func() error // see ChargeAuditRecord; nil unless the route has chargesLate

	reporter *progressReporter // nil unless the caller has asked for reports

	admission *admission   // the server's limits on concurrent calls and their bytes
	large     *permit      // the slot that the call holds for a large answer, or nil; see AdmitLargeAnswer
	answer    *share.Claim // the memory that the call holds for its answer, or nil; see ReserveAnswer
	bulkBody  []byte       // a large or secret body that readBulk has read, bypassing the connect library
	recycle   func()       // wipes bulkBody and frees it for reuse (see BodyRecycler); nil without such a body
}

// CallerOf returns the caller of the request that ctx belongs to. It returns the zero Caller for any other context.
func CallerOf(ctx context.Context) Caller { return callOf(ctx).caller }

func callOf(ctx context.Context) *call {
	if c, ok := ctx.Value(callKey{}).(*call); ok {
		return c
	}
	return &call{route: &route{}} // The context is not from ServeHTTP, so the caller is anonymous.
}

// canAccessAllTenants reports whether the caller may perform the action for every tenant.
func (c Caller) canAccessAllTenants(action identity.Action) bool {
	return identity.ScopeOf(c.Role, action) == identity.All
}
