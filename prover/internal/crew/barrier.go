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

// needsChunks reports whether helpers need the quotient for a step.
func (c *Crew) needsChunks(s *shard.Step) bool { return s.Seen.Chunks != nil && c.quotient != nil }

// RunStep implements shard.Runner, for a conductor whose chunks are made of what this crew has evaluated.
func (c *Crew) RunStep(s *shard.Step) ([]shard.Result, error) {
	j, chunks := c.seat.Job, Digest{}
	if s.Kind == shard.Evaluate {
		c.quotient = newRelayed(j.Shards())
	} else if c.needsChunks(s) {
		chunks = chunksDigest(c.quotient.digests)
	}
	b := &barrier{
		Crew: c, step: s, name: nameOf(j, s, chunks), first: s.Kind == shard.Commit && s.Tree.Round == system.Main,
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
		digest := r.frames[k].digest()
		b.seat.note(Entry{
			Name: label(b.step), Shard: i, Step: b.name, Result: digest, Conducted: true,
			By: r.from.index, Moved: b.moved[i], From: r.began, To: b.clock.now(), Sent: r.sent, Received: r.received,
		})
		b.out[i], b.done[i], b.owners[i], b.moved[i] = r.results[k], true, r.from, ""
		r.sent, r.received = 0, 0
		if q := b.quotient; b.step.Kind == shard.Evaluate {
			q.digests[i], q.frames[i], q.by[i] = digest, r.frames[k], r.from
		}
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
	var frames []frame
	if q.chunks = b.needsChunks(b.step) && !m.hasChunks; q.chunks {
		q.missing, frames = b.quotient.missing(m)
		m.hasChunks = true
	}
	frames = slices.Insert(frames, 0, frameOf(q.visit))
	for _, i := range r.shards {
		r.results = append(r.results, blank(q.job, b.step, i))
	}
	return b.call(r, frames, func() error {
		for k := range r.results {
			f, err := m.link.receiveAnswer(answer{q.job, &r.results[k]})
			if err != nil {
				return err
			}
			r.frames = append(r.frames, f)
		}
		return nil
	})
}

// work has the conductor work on a request.
func (b *barrier) work(r *reply, q *request) {
	r.from.owes, r.began = r, b.clock.now()
	go func() {
		r.results, r.frames, r.err = b.seat.do(q)
		b.replies <- r
	}()
}
