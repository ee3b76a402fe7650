package fsm

// EventKind identifies the part of the state that has changed.
type EventKind uint8

// The kinds of event. Resync means that events were dropped, or that the state was replaced by a snapshot. The
// subscriber must then read everything that it follows from the state again.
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

// Event describes a change at an index of the Raft log. A subscriber that reads the state after receiving the event
// sees the state at that index or a later index.
type Event struct {
	Index uint64
	Kind  EventKind
	Job   JobID    // set for JobChanged and JobForgotten
	State JobState // the state of the job or the aggregation

	Aggregation AggregationID // set for AggregationChanged and AggregationForgotten
}

// Subscriber receives events: see Machine.Subscribe.
type Subscriber struct {
	// C delivers the events in log order. It is closed by Close.
	C <-chan Event

	machine   *Machine
	c         chan Event // the same channel as C; its last buffer slot is reserved for Resync
	missed    bool       // the last event sent was Resync; guarded by machine.mu
	jobFilter JobID      // if not zero, only this job's events and Resync are sent
}

// Subscribe returns a subscriber to all changes of the state. Up to buffer events are queued for it. If it falls
// further behind, it receives one Resync in place of the dropped events, so it never blocks the machine.
func (m *Machine) Subscribe(buffer int) *Subscriber { return m.subscribe(buffer, JobID{}) }

// SubscribeJob is like Subscribe, but delivers only the events of one job, and Resync.
func (m *Machine) SubscribeJob(id JobID) *Subscriber { return m.subscribe(jobEventBuffer, id) }

// jobEventBuffer is the number of events that are queued for a subscriber to one job.
const jobEventBuffer = 8

func (m *Machine) subscribe(buffer int, jobFilter JobID) *Subscriber {
	c := make(chan Event, max(1, buffer)+1)
	s := &Subscriber{C: c, machine: m, c: c, jobFilter: jobFilter}
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.subscribers[jobFilter] == nil {
		m.subscribers[jobFilter] = map[*Subscriber]bool{}
	}
	m.subscribers[jobFilter][s] = true
	return s
}

// Close ends the subscription.
func (s *Subscriber) Close() {
	s.machine.mu.Lock()
	defer s.machine.mu.Unlock()
	peers := s.machine.subscribers[s.jobFilter]
	if !peers[s] {
		return
	}
	delete(peers, s)
	if len(peers) == 0 {
		delete(s.machine.subscribers, s.jobFilter)
	}
	close(s.c)
}

// publish sends events to their subscribers. The caller must hold m.mu for writing, so there is only one sender.
func (m *Machine) publish(events []Event) {
	for _, e := range events {
		if e.Kind == Resync {
			for filter := range m.subscribers {
				m.sendTo(filter, e)
			}
			continue
		}
		m.sendTo(JobID{}, e)
		if e.Job != (JobID{}) {
			m.sendTo(e.Job, e)
		}
	}
}

func (m *Machine) sendTo(jobFilter JobID, e Event) {
	for s := range m.subscribers[jobFilter] {
		s.send(e)
	}
}

// send queues an event, or a Resync if only the reserved slot is free. It never blocks.
func (s *Subscriber) send(e Event) {
	// If missed is set, a Resync is last in the queue, so a queue that is not empty still contains it. The event can
	// then be dropped, because the subscriber will read a state that includes this change after it receives the Resync.
	if s.missed && len(s.c) > 0 {
		return
	}
	s.missed = e.Kind == Resync || len(s.c) == cap(s.c)-1
	if s.missed {
		e = Event{Index: e.Index, Kind: Resync}
	}
	s.c <- e
}
