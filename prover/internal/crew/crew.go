package crew

import (
	"errors"
	"slices"
	"sync"

	"rpp-node/prover/shard"
)

// Crew is the participants of one proof, as its conductor sees them.
type Crew struct {
	job     *shard.Job
	own     *shard.Participant
	members []*member // the conductor, then the helpers that are left
}

type member struct {
	link      *Link // nil for the conductor
	shards    []int
	due       []int // those of which the step at hand has no result yet
	hasChunks bool
	asked     bool // and not heard yet
}

// Invite asks helpers into a proof; they expand its witness while the conductor does. Dismiss
// must follow.
func Invite(helpers []*Link, in *Invitation) *Crew {
	c := &Crew{members: []*member{{}}}
	for _, l := range helpers {
		c.members = append(c.members, &member{link: l})
	}
	c.eachHelper(func(m *member) error { return m.link.send(in.visit) })
	return c
}

// Dismiss ends the proof for the helpers, however far it has come. They wait for the next.
func (c *Crew) Dismiss() {
	c.eachHelper(func(m *member) error {
		if m.asked { // it would not listen before it has been heard
			return m.link.fail(errors.New("crew: the conductor has given up in the middle of a step"))
		}
		return m.link.send(dismissal)
	})
}

// dismissal is the request for no shards.
func dismissal(c *coder) { number(c, new(int), 0) }

// Runner is for stark.Options. Shards go round, not in runs: the first ones have the quotient's rows.
func (c *Crew) Runner(j *shard.Job, own *shard.Participant) shard.Runner {
	c.job, c.own = j, own
	for i := range j.Shards() {
		m := c.leastBusy()
		m.shards = append(m.shards, i)
	}
	return c
}

func (c *Crew) leastBusy() *member {
	return slices.MinFunc(c.members, func(a, b *member) int { return len(a.shards) - len(b.shards) })
}

// eachHelper talks to all helpers at once, and gives the shards of those who fail to the others.
func (c *Crew) eachHelper(talk func(*member) error) {
	errs := make([]error, len(c.members))
	var all sync.WaitGroup
	for i, m := range c.members {
		if m.link != nil {
			all.Go(func() { errs[i] = talk(m) })
		}
	}
	all.Wait()
	var left []*member
	var orphans []int
	for i, m := range c.members {
		if errs[i] == nil {
			left = append(left, m)
		} else {
			orphans = append(orphans, m.shards...)
		}
	}
	c.members = left
	for _, i := range orphans {
		m := c.leastBusy()
		m.shards = append(m.shards, i)
	}
}

// RunStep implements shard.Runner. Requests are written whole before the conductor begins its own
// shards: beside kernels, a goroutine would fill a pipe once in a time slice.
func (c *Crew) RunStep(s *shard.Step) ([]shard.Result, error) {
	out, done := make([]shard.Result, c.job.Shards()), make([]bool, c.job.Shards())
	take := func(m *member, results []shard.Result, err error) error {
		for k, r := range results {
			out[m.due[k]], done[m.due[k]] = r, true
		}
		return err
	}
	for slices.Contains(done, false) {
		for _, m := range c.members {
			m.due = slices.DeleteFunc(slices.Clone(m.shards), func(i int) bool { return done[i] })
		}
		c.eachHelper(func(m *member) error { return m.ask(c.job, s) })
		results, err := c.own.Do(s, c.members[0].due...)
		c.eachHelper(func(m *member) error { // after an error too, or the next job would hear it
			results, err := m.hear(c.job, s)
			return take(m, results, err)
		})
		if err := take(c.members[0], results, err); err != nil {
			return nil, err
		}
	}
	return out, nil
}

func (m *member) ask(j *shard.Job, s *shard.Step) error {
	if m.asked = len(m.due) > 0; !m.asked {
		return nil
	}
	r := &request{j, m.due, *s}
	if m.hasChunks { // the one large part of a step
		r.step.Seen.Chunks = nil
	}
	m.hasChunks = m.hasChunks || s.Seen.Chunks != nil
	return m.link.send(r.visit)
}

func (m *member) hear(j *shard.Job, s *shard.Step) ([]shard.Result, error) {
	if !m.asked {
		return nil, nil
	}
	m.asked = false
	a := answer{job: j}
	for _, i := range m.due {
		a.results = append(a.results, blank(j, s, i))
	}
	if err := m.link.receive(sizeOf(a.visit), a.visit); err != nil {
		return nil, err
	}
	return a.results, nil
}
