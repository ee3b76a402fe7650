package scheduler

import (
	"bytes"
	"math/bits"
	"slices"
	"time"
)

// The queue has a class for each urgency, and each class a lane for each tenant. Inside a lane, jobs lie in flows of
// like demand, so that a job which no device can take now holds back only its like. order.go says which goes first.

// class is the queue of one class.
type class struct {
	jobs         heap[*job]         // all queued, least key first
	tenantQueues heap[*tenantQueue] // of tenants that have queued jobs
	passed       time.Time          // when another class first went before its jobs; zero if none has
	waits        waitSamples
}

// tenantQueue is what a tenant has queued in one class.
type tenantQueue struct {
	tenant    *tenant
	class     Class
	flows     []*flow
	count     int
	heapIndex int
	// lowest is the least priority since the lane was empty. overtakes jobs above it were granted since overtaken.
	lowest    int32
	overtakes int
	overtaken time.Time
}

// queuePosition is where a queued job is in its flow and in its class. The indices are -1 for other jobs.
type queuePosition struct {
	flow            *flow
	flowAt, classAt int
}

// likeness is what the jobs of a flow have in common.
type likeness struct {
	alone, attached, retried bool
	// The memory on any device has at most memoryBits bits, and at least leastBits.
	memoryBits, leastBits int
	level                 uint32
	needs                 uint64
	rate                  int
}

// flow holds a lane's queued jobs that are alike.
type flow struct {
	likeness
	jobs    heap[*job]
	cells   uint64
	blocked uint64 // the pass that found that none of its jobs can be placed
}

func (l *tenantQueue) tag() float64 {
	if l.class == Consensus {
		return l.tenant.consensusTag
	}
	return l.tenant.tag
}

func (j *job) isOlderThan(k *job) bool {
	if j.orderKey != k.orderKey {
		return j.orderKey < k.orderKey
	}
	return bytes.Compare(j.ID[:], k.ID[:]) < 0
}

func newClass() *class {
	return &class{
		jobs: heap[*job]{less: (*job).isOlderThan, indexOf: func(j *job) *int { return &j.queuePosition.classAt }},
		tenantQueues: heap[*tenantQueue]{
			less: func(a, b *tenantQueue) bool {
				if a.tag() != b.tag() {
					return a.tag() < b.tag()
				}
				return a.tenant.name < b.tenant.name
			},
			indexOf: func(l *tenantQueue) *int { return &l.heapIndex },
		},
	}
}

// tenantQueue finds or makes the lane of the job's tenant and class.
func (j *job) tenantQueue() *tenantQueue {
	t := j.tenant
	if t.queues[j.Class] == nil {
		t.queues[j.Class] = &tenantQueue{tenant: t, class: j.Class, heapIndex: -1}
	}
	return t.queues[j.Class]
}

// enqueue lets the job wait for a device; it keeps its place by age. An attached job whose caller is
// absent stays out of the queue until the caller is seen, and a parked job until a device can hold it.
func (s *Scheduler) enqueue(j *job, reason explanation) {
	j.decision = reason
	if len(j.leases) == 0 {
		s.setState(j, JobQueued)
	}
	if j.queued || j.parked {
		return
	}
	if j.caller.absent {
		j.decision = waitingFor(WaitCaller)
		return
	}
	c, l := s.classes[j.Class], j.tenantQueue()
	if l.count == 0 {
		s.fairness.arrive(j.tenant, j.Class)
		l.lowest, l.overtakes = j.Priority, 0
		c.tenantQueues.push(l)
	}
	f := l.flow(j)
	j.queued, j.queuePosition.flow = true, f
	f.jobs.push(j)
	c.jobs.push(j)
	s.countQueued(j, true)
	l.count = l.count + 1
	l.lowest = min(l.lowest, j.Priority)
	f.cells = f.cells + j.Cells
}

// dequeue takes the job out of its queue and gives back the device held for it.
func (s *Scheduler) dequeue(j *job) {
	if j.reservedDevice != nil {
		j.reservedDevice.reservedFor = nil
		j.reservedDevice = nil
	}
	s.groups.endHolds(j)
	if !j.queued {
		return
	}
	c, l := s.classes[j.Class], j.tenantQueue()
	j.queuePosition.flow.jobs.remove(j)
	j.queuePosition.flow.cells -= j.Cells
	if j.queuePosition.flow.jobs.len() == 0 {
		f := j.queuePosition.flow
		l.flows = slices.DeleteFunc(l.flows, func(x *flow) bool { return x == f })
	}
	c.jobs.remove(j)
	s.countQueued(j, false)
	j.queued, j.queuePosition.flow = false, nil
	l.count--
	if l.count == 0 {
		c.tenantQueues.remove(l)
	}
}

// flow finds or makes the job's flow.
func (l *tenantQueue) flow(j *job) *flow {
	like := likeness{j.blame.alone, j.isAttached(), len(j.blame.avoided) > 0 || j.checks.wanted > 1, bits.Len64(j.MemoryBytes + j.keptWitnessBytes()), bits.Len64(j.leastBytes()), j.Level, j.Needs, j.rateIndex}
	if at := slices.IndexFunc(l.flows, func(f *flow) bool { return f.likeness == like }); at >= 0 {
		return l.flows[at]
	}
	f := &flow{likeness: like, jobs: heap[*job]{less: (*job).precedes, indexOf: func(j *job) *int { return &j.queuePosition.flowAt }}}
	l.flows = append(l.flows, f)
	return f
}

// next is the first flow, by its first job, that this pass has not found blocked.
func (l *tenantQueue) next(pass uint64) *flow {
	var best *flow
	for _, f := range l.flows {
		if f.blocked != pass && (best == nil || f.jobs.first().precedes(best.jobs.first())) {
			best = f
		}
	}
	return best
}

// waiting counts queued jobs.
func (s *Scheduler) waiting() int {
	n := 0
	for _, c := range s.classes {
		n += c.jobs.len()
	}
	return n
}

// countQueued keeps the sum of queued cells by rate key.
func (s *Scheduler) countQueued(j *job, add bool) {
	for len(s.queuedCells) <= j.rateIndex {
		s.queuedCells = append(s.queuedCells, 0)
	}
	if add {
		s.queuedCells[j.rateIndex] += j.Cells
	} else {
		s.queuedCells[j.rateIndex] -= j.Cells
	}
}
