package api

import (
	"context"
	"sync"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/internal/base/share"
	"rpp-node/cluster/network/identity"
)

// auditRateLimiter limits the rate of certain calls that add a record to the audit log but cost the caller nothing else.
// The log has no size limit, so such calls could otherwise fill the disk. Job submissions need no rate limit, because
// the tenant's job quota bounds them.
type auditRateLimiter struct {
	mu    sync.Mutex // guards the rates
	rates map[identity.Action]*auditRates
}

// auditRates are the two limits of one action. One applies to each caller, and the other to each party: the
// caller's tenant, or the caller itself if it has none (see partyOf). A share.Rate is a token bucket for each key.
type auditRates struct{ caller, tenant share.Rate }

func newAuditRateLimiter() *auditRateLimiter {
	defaultRates := func() *auditRates {
		return &auditRates{
			caller: share.Rate{Burst: recordsPerCaller, Interval: recordIntervalOfCaller},
			tenant: share.Rate{Burst: recordsPerTenant, Interval: recordIntervalOfTenant},
		}
	}
	cancels := share.Rate{Burst: recordsPerTenant, Interval: cancelInterval}
	registrations := share.Rate{Burst: recordsPerTenant, Interval: registerInterval}
	aggregations := share.Rate{Burst: recordsPerTenant, Interval: aggregateInterval}
	return &auditRateLimiter{rates: map[identity.Action]*auditRates{
		identity.KeyRegisterValidator: defaultRates(),
		identity.PeerRenew:            defaultRates(),
		identity.CircuitRemove:        {caller: cancels, tenant: cancels},
		identity.CircuitRegister:      {caller: registrations, tenant: registrations},
		identity.JobCancel:            {caller: cancels, tenant: cancels},

		// An aggregation whose proofs all exist already needs no new job, so the job quota does not bound it.
		identity.AggregateSubmit:        {caller: aggregations, tenant: aggregations},
		identity.AggregateCancel:        {caller: cancels, tenant: cancels},
		identity.AggregateRemoveHistory: {caller: cancels, tenant: cancels},
	}}
}

// charge counts a call against both rates, or returns an overload error if either is used up. Operators and voters are
// exempt. Call refund if the call fails, because a failed call normally adds no record.
func (r *auditRateLimiter) charge(action identity.Action, who identity.Identity, now time.Time) (refund func(), err error) {
	rates, party, caller := r.rates[action], partyOf(who), who.ID.String()
	if rates == nil || party == share.Privileged {
		return func() {}, nil
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if wait := max(rates.caller.Wait(caller, now), rates.tenant.Wait(party, now)); wait > 0 {
		return func() {}, fault.New(fault.CodeOverload, "this caller or its tenant has used up its share of audit records for this call").After(max(wait, overloadRetry))
	}
	rates.caller.Charge(caller, now)
	rates.tenant.Charge(party, now)
	return func() {
		r.mu.Lock()
		defer r.mu.Unlock()
		rates.caller.Refund(caller)
		rates.tenant.Refund(party)
	}, nil
}

// ChargeAuditRecord charges a call whose handler decides whether it adds an audit record (see route.chargesLate). The handler
// calls it, with its context, before it adds the record. ChargeAuditRecord does nothing for any other call.
func ChargeAuditRecord(ctx context.Context) error {
	if charge := callOf(ctx).chargeRecord; charge != nil {
		return charge()
	}
	return nil
}
