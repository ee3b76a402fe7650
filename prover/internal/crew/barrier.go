package crew

import (
	"slices"
	"time"
)

// barrier is a step until every shard has a result.
type barrier struct {
	*Crew
	*step
	began time.Time
	out   []any
	done  []bool
}

func (c *Crew) newBarrier(s *step) *barrier {
	shards := c.seat.Job.Shards()
	return &barrier{Crew: c, step: s, began: c.clock.now(), out: make([]any, shards), done: make([]bool, shards)}
}

// run returns the results of a step, by shard.
func (c *Crew) run(s *step) ([]any, error) {
	b, own := c.newBarrier(s), c.members[0]
	s.by, s.digests = make([]*member, len(b.out)), make([]Digest, len(b.out))
	for slices.Contains(b.done, false) && c.err == nil || own.owes != nil {
		select {
		case <-b.dispatch():
		case r := <-c.replies:
			if c.heard(r); r.err == nil && r.barrier == b {
				b.take(r)
			}
		}
	}
	if c.err != nil {
		return nil, c.err
	}
	c.steps = append(c.steps, s)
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
		b.noteResult(b.label, r, k, b.moved[i])
		b.out[i], b.done[i], b.owners[i], b.moved[i] = r.results[k], true, r.from, ""
		b.by[i], b.digests[i] = r.from, r.digests[k]
	}
}

// noteResult enters one result of a reply in the journal. The first entry has the reply's bytes and CPU time.
func (b *barrier) noteResult(name string, r *reply, k int, moved Move) {
	b.seat.note(Entry{
		Name: name, Shard: r.shards[k], Step: b.name, Result: r.digests[k], CPU: r.cpu, Conducted: true,
		By: r.from.index, Moved: moved, From: r.began, To: b.clock.now(), Sent: r.sent, Received: r.received,
	})
	r.sent, r.received, r.cpu = 0, 0, 0
}

// dispatch gives work to who is idle, the conductor last, and says when to look again.
func (b *barrier) dispatch() <-chan time.Time {
	var written []<-chan struct{}
	again := time.Hour
	for _, m := range slices.Backward(b.members) {
		if m.owes != nil || b.err != nil {
			continue
		}
		r := &reply{from: m, barrier: b, shards: slices.DeleteFunc(b.shardsOf(m), func(i int) bool { return b.done[i] })}
		if len(r.shards) == 0 {
			if again = min(again, b.relieve(r)); len(r.shards) == 0 {
				continue
			}
		}
		var expected []int
		if b.first {
			expected, r.shards = r.shards, r.shards[:1]
		}
		written = b.begin(r, expected, written)
	}
	return b.clock.after(again)
}

// begin has a member work on some shards. The conductor first waits for the requests that are being written.
func (b *barrier) begin(r *reply, expected []int, written []<-chan struct{}) []<-chan struct{} {
	if r.from.link != nil {
		return append(written, b.ask(r, expected))
	}
	if b.relaying != nil && !b.relayNoted && b.hasChunks {
		written, b.relayNoted = append(written, b.relaying), true
		for _, f := range b.chunks {
			r.sent += int64(len(f))
		}
	}
	b.flush(written)
	b.work(r, expected)
	return nil
}

// ask has a helper work on a request.
func (b *barrier) ask(r *reply, expected []int) <-chan struct{} {
	m := r.from
	chunks := alreadySent
	if b.hasChunks && !m.hasChunks {
		if chunks, m.hasChunks = following, true; b.relay != nil {
			chunks = relayed
		}
	}
	frames := []frame{b.task.request(r.shards, expected, chunks)}
	if chunks == following {
		frames = append(frames, b.chunks...)
	}
	return b.call(r, frames, func() error {
		for _, i := range r.shards {
			result, digest, err := b.task.receive(m.link, i)
			if err != nil {
				return err
			}
			r.results, r.digests = append(r.results, result), append(r.digests, digest)
		}
		return nil
	})
}

// work has the conductor work on a request.
func (b *barrier) work(r *reply, expected []int) {
	r.from.owes, r.began = r, b.clock.now()
	var before time.Duration // its first entry includes loading the traces, as a helper's does
	if b.worked {
		before = b.clock.cpu()
	}
	b.worked = true
	go func() {
		r.results, r.digests, r.err = b.task.compute(r.shards, expected)
		r.cpu = b.clock.cpu() - before
		b.replies <- r
	}()
}
