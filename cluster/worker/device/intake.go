package device

import (
	"io"
	"slices"
	"sync"
)

// intake takes messages in while a task is proved, so that the next one can begin at once.
type intake struct {
	came chan struct{} // of one: something was put since the last take

	mu      sync.Mutex
	waiting []received // guarded by mu; oldest first
}

type received struct {
	m     Message
	err   error
	links []*Queue // of a task
}

// read takes in messages until the input ends or makes no sense, which is the last of them.
func (b *intake) read(in io.Reader) {
	var task uint64
	var links []*Queue // of the latest task that has any
	for {
		m, err := Read(in)
		switch m := m.(type) {
		case *Piece:
			if m.ID == task && int(m.Link) < len(links) {
				links[m.Link].Put(m.Data)
			}
			continue
		case *Task:
			if m.Role != Whole {
				task, links = m.ID, nil
			}
			for range m.Links {
				links = append(links, NewQueue())
			}
		}
		if b.put(received{m, err, links}); err != nil {
			for _, q := range links {
				q.Put(nil)
			}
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
