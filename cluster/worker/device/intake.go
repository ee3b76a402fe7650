package device

import (
	"io"
	"math"
	"slices"
	"sync"
)

// intake takes messages in while a task is proved, so that the next one can begin at once.
type intake struct {
	came chan struct{} // of one: something was put since the last take
	// interrupt, if set, is offered each message at once, and reports whether it has handled it.
	interrupt func(Message) bool
	// quotientBytes is the size of the largest quotient that the device could hold.
	quotientBytes int64

	mu      sync.Mutex
	waiting []received // guarded by mu; oldest first
}

type received struct {
	m     Message
	err   error
	links *links // of a task that has a seat
}

// links are the inputs of a task's streams.
type links struct {
	task   uint64
	given  []*Queue // with the task
	joins  chan join
	byLink map[uint8]*Queue // only the intake uses it
}

// join is a Join with the input of its stream.
type join struct {
	*Join
	in *Queue
}

func (b *intake) newLinks(t *Task) *links {
	l := &links{task: t.ID, joins: make(chan join, math.MaxUint8+1), byLink: map[uint8]*Queue{}}
	for i := range t.Links {
		l.byLink[i] = NewQueue(b.quotientBytes)
		l.given = append(l.given, l.byLink[i])
	}
	return l
}

// end lets the task's reads fail instead of waiting.
func (l *links) end() {
	for _, q := range l.byLink {
		q.Put(nil)
	}
}

// read takes in messages until the input ends or makes no sense, which is the last of them.
func (b *intake) read(in io.Reader) {
	latest := new(links) // of the latest task that has a seat
	for {
		m, err := Read(in)
		if b.interrupt != nil && b.interrupt(m) {
			continue
		}
		switch m := m.(type) {
		case *Piece:
			if q := latest.byLink[m.Link]; m.ID == latest.task && q != nil {
				q.Put(m.Data)
			}
			continue
		case *Join:
			if m.ID == latest.task && latest.byLink != nil && latest.byLink[m.Rank] == nil {
				latest.byLink[m.Rank] = NewQueue(b.quotientBytes)
				latest.joins <- join{m, latest.byLink[m.Rank]} // There is room for every position.
			}
			continue
		case *Cancel:
			latest.end()
			latest = new(links)
		case *Task:
			if m.Role != Whole {
				latest = b.newLinks(m)
			}
		}
		if b.put(received{m, err, latest}); err != nil {
			latest.end()
			return
		}
	}
}

func (b *intake) put(f received) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if drop, ok := f.m.(*Drop); ok {
		b.waiting = slices.DeleteFunc(b.waiting, func(w received) bool {
			t, ok := w.m.(*Task)
			if ok = ok && t.ID == drop.ID; ok {
				clear(t.Witness)
			}
			return ok
		})
		return
	}
	b.waiting = append(b.waiting, f)
	select {
	case b.came <- struct{}{}:
	default:
	}
}

func (b *intake) take() (f received, ok bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(b.waiting) == 0 {
		return f, false
	}
	f = b.waiting[0]
	b.waiting = slices.Delete(b.waiting, 0, 1)
	return f, true
}
