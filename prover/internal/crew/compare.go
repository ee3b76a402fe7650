package crew

import (
	"slices"
	"time"
)

// comparePatience is how long a member may take for a repeated step, beyond twice the time of the whole proof.
const comparePatience = 10 * time.Second

// Compare looks for the cause of an invalid proof, and reports whether two members differ. It has every result
// computed again by the next member, step by step. At the first difference, all other members compute that result
// too. Compare judges nobody: each member's own journal now has its results, so the journals can outvote a wrong member.
func (c *Crew) Compare() (differ bool) {
	if len(c.members) < 2 || c.err != nil {
		return false
	}
	patience := 2*c.clock.now().Sub(c.began) + comparePatience
	for _, s := range c.steps {
		at := c.poll(s, patience, func(m *member) (shards []int) {
			for i, by := range s.by {
				if c.after(by) == m {
					shards = append(shards, i)
				}
			}
			return shards
		})
		if at < 0 {
			continue
		}
		c.poll(s, patience, func(m *member) []int {
			if m == s.by[at] || m == c.after(s.by[at]) {
				return nil
			}
			return []int{at}
		})
		return true
	}
	return false
}

// after returns the next member that is left, in a circle.
func (c *Crew) after(m *member) *member {
	return c.members[max(0, slices.IndexFunc(c.members, func(next *member) bool { return next.index > m.index }))]
}

// poll has the idle members repeat a step for some shards. It returns the first shard that gets another result, or -1.
func (c *Crew) poll(s *step, patience time.Duration, shardsOf func(*member) []int) (differs int) {
	b, pending := c.newBarrier(s), 0
	var written []<-chan struct{}
	for _, m := range slices.Backward(c.members) {
		if shards := shardsOf(m); m.owes == nil && shards != nil {
			written, pending = b.begin(&reply{from: m, barrier: b, shards: shards}, nil, written), pending+1
		}
	}
	differs = -1
	for late := c.clock.after(patience); pending > 0 && (late != nil || !c.clock.watches()) || c.members[0].owes != nil; {
		select {
		case <-late:
			late = nil
		case r := <-c.replies:
			if c.heard(r); r.barrier != b {
				continue
			}
			pending--
			for k := range r.digests {
				b.noteResult("compare", r, k, "")
				if i := r.shards[k]; r.digests[k] != s.digests[i] && (differs < 0 || i < differs) {
					differs = i
				}
			}
		}
	}
	return differs
}
