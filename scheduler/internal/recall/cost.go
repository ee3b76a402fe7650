package recall

import (
	"cmp"
	"encoding/binary"
	"slices"
	"time"
)

// cost predicts the total delay of the groups that lose these helpers to the job. The catch-up time always counts. The
// slowdown counts only for groups of the job's own tenant, because other tenants have no right to devices beyond their
// quotas.
func (s State) cost(j Job, helpers []int) (delay time.Duration) {
	for g, group := range s.Groups {
		lost := s.inGroup(g, helpers)
		if len(lost) == 0 {
			continue
		}
		loss := s.Loss(lost)
		delay += loss.CatchUp
		if group.Job.Tenant == j.Tenant {
			delay += loss.Slowdown
		}
	}
	return delay
}

// remembered returns a function that asks loss only once for each list of helpers. Each prediction plans a group, and the
// claims of one step mostly ask for the same ones.
func remembered(loss func(helpers []int) Loss) func(helpers []int) Loss {
	known := map[string]Loss{}
	var key []byte
	return func(helpers []int) Loss {
		key = key[:0]
		for _, h := range helpers {
			key = binary.AppendUvarint(key, uint64(h))
		}
		l, ok := known[string(key)]
		if !ok {
			l = loss(helpers)
			known[string(key)] = l
		}
		return l
	}
}

// inGroup returns those of the helpers that are still members of the group.
func (s State) inGroup(group int, helpers []int) (members []int) {
	for _, i := range helpers {
		if h := s.Helpers[i]; h.Group == group && !h.Leaving {
			members = append(members, i)
		}
	}
	return members
}

// ranking orders the candidates of one claim. It remembers predictions, because each of them plans a group.
type ranking struct {
	remainder
	claim   *Claim
	catchUp map[int]time.Duration  // by helper
	added   map[step]time.Duration // see addedCost
}

// step is the recall of a helper from a group that has so many members.
type step struct{ helper, members int }

func newRanking(r remainder, c *Claim) ranking {
	return ranking{r, c, map[int]time.Duration{}, map[step]time.Duration{}}
}

// cheapest returns the candidate that the claim should take after those in offered. A leaving helper costs nothing. A
// claim that must pay takes the helper that adds the least cost, and any other claim spreads the loss fairly.
func (r ranking) cheapest(candidates, offered []int) int {
	if at := slices.IndexFunc(candidates, func(h int) bool { return r.Helpers[h].Leaving }); at >= 0 {
		return candidates[at]
	}
	if !rules[r.claim.Reason].mustPay {
		return slices.MinFunc(candidates, r.compareFairly)
	}
	return slices.MinFunc(r.latestOfEachGroup(candidates), func(a, b int) int {
		return cmp.Or(cmp.Compare(r.addedCost(a, offered), r.addedCost(b, offered)), r.compareFairly(a, b))
	})
}

// compareFairly puts the group with the most helpers for its tenant's weight first, then the helper with the least work
// to repeat, and then the latest helper.
func (r ranking) compareFairly(a, b int) int {
	x, y := r.Helpers[a], r.Helpers[b]
	if byLoad := cmp.Compare(r.Groups[y.Group].helpersPerWeight(), r.Groups[x.Group].helpersPerWeight()); byLoad != 0 {
		return byLoad
	}
	return cmp.Or(cmp.Compare(r.catchUpOf(a), r.catchUpOf(b)), y.JoinedAt.Compare(x.JoinedAt))
}

// latestOfEachGroup returns the candidate of each group that has joined last, and so has done the least work.
func (r ranking) latestOfEachGroup(candidates []int) (latest []int) {
	position := slices.Repeat([]int{-1}, len(r.Groups)) // of each group in latest
	for _, i := range candidates {
		h := r.Helpers[i]
		if at := position[h.Group]; at < 0 {
			position[h.Group] = len(latest)
			latest = append(latest, i)
		} else if !h.JoinedAt.Before(r.Helpers[latest[at]].JoinedAt) {
			latest[at] = i
		}
	}
	return latest
}

func (r ranking) catchUpOf(helper int) time.Duration {
	if _, known := r.catchUp[helper]; !known {
		r.catchUp[helper] = r.Loss([]int{helper}).CatchUp
	}
	return r.catchUp[helper]
}

// addedCost returns by how much the helper's recall raises the cost of recalling the helpers in offered.
func (r ranking) addedCost(helper int, offered []int) time.Duration {
	group := r.Helpers[helper].Group
	key := step{helper, r.Groups[group].Members}
	if _, known := r.added[key]; !known {
		before := r.inGroup(group, offered)
		r.added[key] = r.cost(r.claim.Job, append(before, helper)) - r.cost(r.claim.Job, before)
	}
	return r.added[key]
}
