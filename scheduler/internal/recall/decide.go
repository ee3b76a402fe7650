package recall

import (
	"cmp"
	"slices"
	"time"
)

// Recall says which helpers must leave for a claim.
type Recall struct {
	Claim   int // an index in the argument of Decide
	Helpers []int
}

// Decide ranks the claims by their reasons, and otherwise keeps their order. It gives each claim the cheapest of the
// helpers that earlier claims have left, as far as the rule for its reason allows.
func Decide(s State, claims []Claim) (recalls []Recall) {
	order := make([]int, len(claims))
	for i := range order {
		order[i] = i
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(claims[a].Reason, claims[b].Reason) })

	s.Loss = remembered(s.Loss)
	rest := remainder{State: s, taken: make([]bool, len(s.Helpers))}.clone()
	anyLeaving := slices.ContainsFunc(s.Helpers, func(h Helper) bool { return h.Leaving })
	for _, i := range order {
		c := &claims[i]
		if rules[c.Reason].waitsForLeaving && anyLeaving {
			continue
		}
		var recalled []int
		for _, h := range rest.choose(c) {
			rest.take(h)
			if !s.Helpers[h].Leaving {
				recalled = append(recalled, h)
			}
		}
		if len(recalled) > 0 {
			recalls = append(recalls, Recall{Claim: i, Helpers: recalled})
			anyLeaving = true
		}
	}
	return recalls
}

// remainder is a State from which some helpers have been taken. Its Groups no longer count them.
type remainder struct {
	State
	taken []bool // by helper
}

func (r remainder) clone() remainder {
	r.Groups, r.taken = slices.Clone(r.Groups), slices.Clone(r.taken)
	return r
}

func (r remainder) take(i int) {
	r.taken[i] = true
	if h := r.Helpers[i]; !h.Leaving {
		r.Groups[h.Group].Members--
		r.Groups[h.Group].Capacity -= h.Capacity
	}
}

// choose returns the helpers whose devices the claim gets.
func (r remainder) choose(c *Claim) []int {
	offered := r.offer(c)
	if c.Uses != nil {
		return r.bestUse(c, offered)
	}
	if c.AllOrNone && len(offered) < c.Devices {
		return nil
	}
	return offered
}

// offerMax bounds the helpers that are offered to a claim that must pay, because each of them costs predictions. It is
// twice the size of the largest group, so the job can still choose among the devices.
const offerMax = 32

// offer returns candidates that the claim may take together, cheapest first. It stops at Claim.Devices, unless the claim
// has Uses.
func (r remainder) offer(c *Claim) (offered []int) {
	r = r.clone()
	ranking := newRanking(r, c)
	candidates, devicesLeft := slices.Clone(c.Candidates), c.TenantDevicesLeft
	counted := c.Uses == nil
	wanted := len(candidates)
	if counted {
		wanted = c.Devices
	} else if rules[c.Reason].mustPay {
		wanted = offerMax
	}
	for len(offered) < wanted {
		candidates = slices.DeleteFunc(candidates, func(h int) bool {
			exceedsLimit := counted && devicesLeft <= 0 && r.addsDevice(c, h)
			return exceedsLimit || !r.mayTake(c, h)
		})
		if len(candidates) == 0 {
			break
		}
		h := ranking.cheapest(candidates, offered)
		if r.addsDevice(c, h) {
			devicesLeft--
		}
		r.take(h)
		offered = append(offered, h)
	}
	return offered
}

// mayTake reports whether the helper is still there, and its group can spare it for the claim.
func (r remainder) mayTake(c *Claim, i int) bool {
	h := r.Helpers[i]
	if r.taken[i] || h.Leaving {
		return !r.taken[i]
	}
	g := r.Groups[h.Group]
	aboveQuota := c.Quotas == nil || g.Members > c.Quotas[h.Group]
	return aboveQuota && c.Reason.Allows(c.Job, h, g)
}

// addsDevice reports whether the helper's device would be a further device for the claim's tenant. A leaving helper no
// longer counts for any tenant.
func (r remainder) addsDevice(c *Claim, i int) bool {
	h := r.Helpers[i]
	return h.Leaving || r.Groups[h.Group].Job.Tenant != c.Job.Tenant
}

// bestUse returns the helpers of the use with the largest positive net gain, or nil. For example, if one, two and three
// helpers save 35, 50 and 55 s at a cost of 10, 20 and 30 s, it returns two.
func (r remainder) bestUse(c *Claim, offered []int) (best []int) {
	if len(offered) == 0 {
		return nil
	}
	var bestGain time.Duration
	for _, use := range c.Uses(offered) {
		gain := use.Gain
		if rules[c.Reason].mustPay {
			gain -= r.cost(c.Job, use.Helpers)
		}
		if gain > bestGain {
			best, bestGain = use.Helpers, gain
		}
	}
	return best
}
