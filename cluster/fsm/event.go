package fsm

// EventKind is what has changed.
type EventKind uint8

// The kinds. Reread says that events were missed, or that the state was replaced:
// whatever was learnt from events must be read again.
const (
	Resync EventKind = iota + 1
	JobChanged
	JobForgotten
	KeysChanged
	QuarantineChanged
	ValidatorsChanged
	TokensChanged
	MembersChanged
	KeyringChanged
	ConfigurationChanged
	VotersChanged
	IncidentsChanged
	DualControlChanged
	CircuitsChanged
	AggregationChanged
	AggregationForgotten
	HistoriesChanged
	TenantsChanged
	UsageChanged
)

// Event tells a subscriber what changed at an index of the log. Whoever then reads finds
// the state of that index or a later one.
type Event struct {
	Index uint64
	Kind  EventKind
	Job   JobID    // of job events
	State JobState // of job and aggregation events

	Aggregation AggregationID // of aggregation events
}

// Subscriber receives events: see Machine.Subscribe.
type Subscriber struct {
	// C has the events, in the log's order. It is closed by Close.
	C <-chan Event

	machine   *Machine
	c         chan Event // one place more than events may take, for Reread
	missed    bool       // Reread is the last event in c; under the machine's lock
	jobFilter JobID      // the job of which events are wanted, zero for all events
}

// Subscribe follows the changes of the state. At most buffer events wait for a
// subscriber; one that is slower gets Reread in place of those that it misses. It never
// holds up the machine.
func (m *Machine) Subscribe(buffer int) *Subscriber { return m.subscribe(buffer, JobID{}) }

// SubscribeJob is Subscribe for who wants to hear of one job only.
func (m *Machine) SubscribeJob(id JobID) *Subscriber { return m.subscribe(jobEventBuffer, id) }

// jobEventBuffer of one job may wait for a subscriber.
const jobEventBuffer = 8

func (m *Machine) subscribe(buffer int, jobFilter JobID) *Subscriber {
	c := make(chan Event, max(1, buffer)+1)
	s := &Subscriber{C: c, machine: m, c: c, jobFilter: jobFilter}
	m.mu.Lock()
	defer m.mu.Unlock()
	m.subscribers[s] = struct{}{}
	return s
}

// Close ends the subscription.
func (s *Subscriber) Close() {
	s.machine.mu.Lock()
	defer s.machine.mu.Unlock()
	if _, open := s.machine.subscribers[s]; open {
		delete(s.machine.subscribers, s)
		close(s.c)
	}
}

// publish tells every subscriber. The machine's lock is held, so nobody else sends.
func (m *Machine) publish(events []Event) {
	for s := range m.subscribers {
		for _, e := range events {
			s.send(e)
		}
	}
}

func (s *Subscriber) send(e Event) {
	if s.jobFilter != (JobID{}) && e.Job != s.jobFilter && e.Kind != Resync {
		return
	}
	// Events are only left out while Reread waits to be received: whoever receives it
	// reads a state in which they have happened.
	if s.missed && len(s.c) > 0 {
		return
	}
	s.missed = e.Kind == Resync || len(s.c) == cap(s.c)-1
	if s.missed {
		e = Event{Index: e.Index, Kind: Resync}
	}
	s.c <- e
}
