package device

import (
	"io"
	"math"
	"slices"
	"sync"
)

// inbox reads the worker's messages while a task is being proved, so that the next task can begin at once, and so that
// data from the other participants of a split proof reaches the running task. One goroutine runs readLoop, and Serve
// takes the queued requests in order.
type inbox struct {
	notify chan struct{} // capacity 1; signalled after an entry has been queued
	// handleUrgent, if set, is called with each message as it arrives, and with nil after a read error. If it returns
	// true, the message is not queued.
	handleUrgent func(Message) bool
	// quotientBytes is the size of the largest quotient polynomial that the device could hold. It bounds the Queue of
	// each link (see taskLinks), because a link may carry the whole quotient.
	quotientBytes int64

	mu      sync.Mutex
	pending []inboxEntry // guarded by mu; oldest first
}

// inboxEntry is a queued request, or the error that has ended the input.
type inboxEntry struct {
	message Message
	err     error
	arrival *arrival   // nil unless message is a Prepare
	links   *taskLinks // the links of the latest group task; meaningful only if message is that task
}

// taskLinks holds the incoming data of a group task, which is one participant's task in a split proof. A link is a
// numbered byte stream to another participant, which the worker relays as Piece messages.
type taskLinks struct {
	taskID  uint64
	initial []*Queue         // the links with which the task began, by link number
	joins   chan pendingJoin // the helpers that have joined since
	byLink  map[uint8]*Queue // all links; only the goroutine of readLoop uses the map
}

// pendingJoin is a Join together with the queue for the data from the joining helper.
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

// deliver queues the data of a piece, unless the piece belongs to another task or to an unknown link.
func (l *taskLinks) deliver(m *Piece) {
	if q := l.byLink[m.Link]; m.ID == l.taskID && q != nil {
		q.Put(m.Data)
	}
}

// addHelper opens the link to a joining helper, unless the Join belongs to another task or the link exists. A helper's
// rank (its index in the group) is also the number of its link.
func (l *taskLinks) addHelper(m *Join, quotientBytes int64) {
	if m.ID == l.taskID && l.byLink != nil && l.byLink[m.Rank] == nil {
		l.byLink[m.Rank] = NewQueue(quotientBytes)
		l.joins <- pendingJoin{m, l.byLink[m.Rank]} // This cannot block: the channel has space for every rank.
	}
}

// closeAll ends all incoming streams, so that the task's reads fail instead of blocking.
func (l *taskLinks) closeAll() {
	for _, q := range l.byLink {
		q.Put(nil) // Empty data marks the end of the stream.
	}
}

// readLoop reads messages until the input ends or a frame is invalid, and queues that error as the last entry. Piece
// and Join messages go directly to the latest group task, and are discarded if they belong to another task.
func (b *inbox) readLoop(in io.Reader) {
	latest := new(taskLinks) // the links of the latest group task; empty if there is none
	var arriving *arrival    // of the latest request, if that is a Prepare
	for {
		m, err := Read(in)
		if b.handleUrgent != nil && b.handleUrgent(m) {
			continue
		}
		switch m := m.(type) {
		case *Piece:
			latest.deliver(m)
			continue
		case *Join:
			latest.addHelper(m, b.quotientBytes)
			continue
		case *Arrived:
			arriving.advance(m)
			continue
		case *Leave:
			if arriving != nil && m.ID < arriving.id { // The Prepare has already released what it names.
				continue
			}
		case *Cancel: // It stops all earlier requests. It is also queued, to be answered after them.
			latest.closeAll()
			latest = new(taskLinks)
		case *Task:
			if m.Role != Whole { // Any other role is one in a split proof.
				latest = b.newLinks(m)
			}
		}
		arriving.end()
		arriving = nil
		if prepare, ok := m.(*Prepare); ok {
			arriving = newArrival(prepare.ID)
		}
		b.put(inboxEntry{message: m, err: err, arrival: arriving, links: latest})
		if err != nil {
			latest.closeAll()
			return
		}
	}
}

// put queues an entry. A Drop is not queued: it removes its task from the queue, and wipes that task's witness.
func (b *inbox) put(entry inboxEntry) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if drop, ok := entry.message.(*Drop); ok {
		b.pending = slices.DeleteFunc(b.pending, func(queued inboxEntry) bool {
			t, isTask := queued.message.(*Task)
			isDropped := isTask && t.ID == drop.ID
			if isDropped {
				clear(t.Witness)
			}
			return isDropped
		})
		return
	}
	b.pending = append(b.pending, entry)
	select {
	case b.notify <- struct{}{}:
	default:
	}
}

// take removes and returns the oldest entry. It does not block, and reports false if the queue is empty.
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
