// Package circuits implements CircuitService on the leader. It registers, lists and removes the circuits of tenants,
// and changes the operator's settings for them.
//
// The API layer has checked that the caller may act for the tenant of a request. Every lookup here is by tenant and
// fingerprint, so no answer depends on what another tenant has registered.
package circuits
