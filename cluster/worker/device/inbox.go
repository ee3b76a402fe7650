package device

import (
	"io"
	"math"
	"slices"
	"sync"
)

// inbox takes messages in while a task is proved, so that the next one can begin at once.
type inbox struct {
	notify chan struct{} // of one: something was put since the last take
	// handleUrgent, if set, is offered each message at once, and reports whether it has handled it.
	handleUrgent func(Message) bool
	// quotientBytes is the size of the largest quotient that the device could hold.
	quotientBytes int64

	mu      sync.Mutex
	pending []inboxEntry // guarded by mu; oldest first
}

type inboxEntry struct {
	message Message
	err     error
	links   *taskLinks // of a task that has a seat
}

// taskLinks are the inputs of a task's streams.
type taskLinks struct {
	taskID  uint64
	initial []*Queue // with the task
	joins   chan pendingJoin
	byLink  map[uint8]*Queue // only the intake uses it
}

// pendingJoin is a Join with the input of its stream.
type pendingJoin struct {
	*Join
	in *Queue
}

func (b *inbox) newLinks(t *Task) *taskLinks {
	l := &taskLinks{taskID: t.ID, joins: make(chan pendingJoin, math.MaxUint8+1), byLink: map[uint8]*Queue{}}
	for i := range t.LinkCount {
		l.byLink[i] = NewQueue(b.quotientBytes)
		l.initial = append(l.initial, l.byLink[i])
	}
	return l
}

// closeAll lets the task's reads fail instead of waiting.
func (l *taskLinks) closeAll() {
	for _, q := range l.byLink {
		q.Put(nil)
	}
}

// readLoop takes in messages until the input ends or makes no sense, which is the last of them.
func (b *inbox) readLoop(in io.Reader) {
	latest := new(taskLinks) // of the latest task that has a seat
	for {
		m, err := Read(in)
		if b.handleUrgent != nil && b.handleUrgent(m) {
			continue
		}
		switch m := m.(type) {
		case *Piece:
			if q := latest.byLink[m.Link]; m.ID == latest.taskID && q != nil {
				q.Put(m.Data)
			}
			continue
		case *Join:
			if m.ID == latest.taskID && latest.byLink != nil && latest.byLink[m.Rank] == nil {
				latest.byLink[m.Rank] = NewQueue(b.quotientBytes)
				latest.joins <- pendingJoin{m, latest.byLink[m.Rank]} // There is room for every position.
			}
			continue
		case *Cancel:
			latest.closeAll()
			latest = new(taskLinks)
		case *Task:
			if m.Role != Whole {
				latest = b.newLinks(m)
			}
		}
		if b.put(inboxEntry{m, err, latest}); err != nil {
			latest.closeAll()
			return
		}
	}
}

func (b *inbox) put(entry inboxEntry) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if drop, ok := entry.message.(*Drop); ok {
		b.pending = slices.DeleteFunc(b.pending, func(w inboxEntry) bool {
			t, ok := w.message.(*Task)
			if ok = ok && t.ID == drop.ID; ok {
				clear(t.Witness)
			}
			return ok
		})
		return
	}
	b.pending = append(b.pending, entry)
	select {
	case b.notify <- struct{}{}:
	default:
	}
}

func (b *inbox) take() (entry inboxEntry, ok bool) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if len(b.pending) == 0 {
		return entry, false
	}
	entry = b.pending[0]
	b.pending = slices.Delete(b.pending, 0, 1)
	return entry, true
}
