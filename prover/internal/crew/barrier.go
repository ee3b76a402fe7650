package crew

import (
	"slices"
	"time"

	"rpp-node/prover/shard"
	"rpp-node/prover/system"
)

// barrier is a step until every shard has a result.
type barrier struct {
	*Crew
	step  *shard.Step
	name  Digest
	first bool // it makes the rows of the traces: shards are asked for one by one, so that the others can move
	began time.Time
	out   []shard.Result
	done  []bool
}

// RunStep implements shard.Runner.
func (c *Crew) RunStep(s *shard.Step) ([]shard.Result, error) {
	j, quotient := c.seat.Job, Digest{}
	if s.Seen.Chunks != nil {
		if c.chunks == nil {
			c.chunks = frameOf((&chunks{j, s.Seen.Chunks}).visit)
		}
		quotient = c.chunks.digest()
	}
	b := &barrier{
		Crew: c, step: s, name: nameOf(j, s, quotient), first: s.Kind == shard.Commit && s.Tree.Round == system.Main,
		began: c.clock.now(), out: make([]shard.Result, j.Shards()), done: make([]bool, j.Shards()),
	}
	own := c.members[0]
	for slices.Contains(b.done, false) || own.owes != nil {
		select {
		case <-b.dispatch():
		case r := <-c.replies:
			if c.heard(r); r.err != nil && r.from == own {
				return nil, r.err
			} else if r.err == nil && r.barrier == b {
				b.take(r)
			}
		}
	}
	return b.out, nil
}

// take keeps the results that are the first for their shards. These stay with who has made them.
func (b *barrier) take(r *reply) {
	for k, i := range r.shards {
		if b.done[i] {
			continue
		}
		if r.hedge {
			b.moved[i] = Hedged
		}
		b.seat.note(Entry{
			Name: label(b.step), Shard: i, Step: b.name, Result: r.digests[k], Conducted: true,
			By: r.from.index, Moved: b.moved[i], From: r.began, To: b.clock.now(), Sent: r.sent, Received: r.received,
		})
		b.out[i], b.done[i], b.owners[i], b.moved[i] = r.results[k], true, r.from, ""
		r.sent, r.received = 0, 0
	}
}

// dispatch gives work to who is idle, the conductor last, and says when to look again.
func (b *barrier) dispatch() <-chan time.Time {
	var written []<-chan struct{}
	again := time.Hour
	for _, m := range slices.Backward(b.members) {
		if m.owes != nil {
			continue
		}
		r := &reply{from: m, barrier: b, shards: slices.DeleteFunc(b.shardsOf(m), func(i int) bool { return b.done[i] })}
		if len(r.shards) == 0 {
			if again = min(again, b.relieve(r)); len(r.shards) == 0 {
				continue
			}
		}
		q := &request{job: b.seat.Job, shards: r.shards, step: *b.step}
		if b.first {
			q.expected, q.shards, r.shards = r.shards, r.shards[:1], r.shards[:1]
		}
		if m.link != nil {
			written = append(written, b.ask(r, q))
		} else {
			b.flush(written)
			b.work(r, q)
		}
	}
	return b.clock.after(again)
}

// ask has a helper work on a request.
func (b *barrier) ask(r *reply, q *request) <-chan struct{} {
	m := r.from
	q.chunks = b.chunks != nil && !m.hasChunks
	frames := []frame{frameOf(q.visit)}
	if q.chunks {
		frames, m.hasChunks = append(frames, b.chunks), true
	}
	for _, i := range r.shards {
		r.results = append(r.results, blank(q.job, b.step, i))
	}
	return b.call(r, frames, func() error {
		for k := range r.results {
			a := answer{q.job, &r.results[k]}
			if err := m.link.receive(sizeOf(a.visit), a.visit); err != nil {
				return err
			}
			r.digests = append(r.digests, m.link.last)
		}
		return nil
	})
}

// work has the conductor work on a request.
func (b *barrier) work(r *reply, q *request) {
	r.from.owes, r.began = r, b.clock.now()
	go func() {
		var frames []frame
		r.results, frames, r.err = b.seat.do(q)
		for _, f := range frames {
			r.digests = append(r.digests, f.digest())
		}
		b.replies <- r
	}()
}
