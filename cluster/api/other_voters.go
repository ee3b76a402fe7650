package api

import (
	"slices"
	"time"

	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
)

// A voter may refuse a call that the cluster would accept, because its clock is wrong, its state lags, it runs an older
// release or its own limits are reached. A Client therefore asks each other voter once before it believes such a refusal.
// It does not pause between them, so a refusal by the whole cluster still arrives at once.

// refusalRound is the state of a call between such a refusal and the answer of the last voter.
type refusalRound struct {
	first error    // the refusal that began the round; nil outside a round
	asked []string // the voters that have refused the call or could not be reached, beginning with that of first
	down  []error  // the failures of those that have not refused
	next  string   // the address of the next attempt, which other calls must not change; empty for the client's address
}

// mayBeLocal reports whether another voter may accept a call that has failed with e. rt may be nil.
func mayBeLocal(e *fault.Error, rt *route) bool {
	switch e.Code {
	case fault.CodeUnauthenticated, fault.CodeWrongCluster, fault.CodeVersion:
		return true
	case fault.CodeRevoked: // A join shows no certificate, so that refusal comes from the leader's current state.
		return rt == nil || rt.action != identity.Join
	case fault.CodeOverload: // The caller's other calls would follow it to any voter.
		return !isOwnLimit(e) || isOwnConnectionLimit(e)
	case fault.CodeIssuer, fault.CodeDiskFull, fault.CodeCorrupt, fault.CodeStore, fault.CodeInternal:
		return rt != nil && rt.target == anyVoter && rt.safety == sideEffectFree // Otherwise the leader has answered.
	}
	return false
}

// askOtherVoter takes the failure and the duration of an attempt at address. It reports true if the next attempt should
// follow at once. Otherwise it returns the error to act on, which after the last voter is the round's first refusal.
func (r *retryState) askOtherVoter(address string, err error, lasted time.Duration) (again bool, verdict error) {
	round, e := &r.round, FromError(err)
	switch {
	case r.client.noRetry:
		return false, err
	case mayBeLocal(e, r.route):
	// An attempt that has lasted long, such as a watch, was accepted. The earlier refusals are then obsolete.
	case round.first == nil, lasted > stallLimitDefault:
		*round = refusalRound{}
		return false, err
	// This voter cannot overrule the refusal, because it is down or refers to a voter that has refused.
	case e.Code == fault.CodeUnreachable && r.isSafeToRepeat(e, err), slices.Contains(round.asked, LeaderIn(err)):
		round.down = append(round.down, err)
	default: // This is an answer, or the voter may give one after an election.
		return false, err
	}
	if round.first == nil {
		round.first = err
	}
	round.asked = append(round.asked, address)
	if round.next = r.client.addressExcept(round.asked); round.next != "" {
		r.client.Avoid(address, round.next)
		return true, nil
	}
	r.client.Avoid(address, round.asked[0]) // No voter was better.
	verdict = round.first
	if mostAreDown := 2*len(round.down) > len(round.asked); r.isWatch && mostAreDown { // A watch outlasts an outage.
		verdict = round.down[0]
	}
	*round = refusalRound{}
	return false, verdict
}

// addressExcept returns the first address that is not excluded, or an empty string.
func (c *Client) addressExcept(excluded []string) string {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, address := range c.addresses {
		if !slices.Contains(excluded, address) {
			return address
		}
	}
	return ""
}
