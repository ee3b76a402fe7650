package scheduler

import (
	"bytes"
	"math/bits"
	"slices"
	"time"
)

// The queue has a class for each urgency, and each class a lane for each tenant. Inside a lane, jobs lie in flows of
// like demand, so that a job which no device can take now holds back only its like. order.go says which goes first.

// classQueue is the queue of one class.
type classQueue struct {
	jobs           heap[*job]         // all queued, least key first
	tenantQueues   heap[*tenantQueue] // of tenants that have queued jobs
	overtakenSince time.Time          // when another class first went before its jobs; zero if none has
	waits          waitSamples
}

// tenantQueue is what a tenant has queued in one class.
type tenantQueue struct {
	tenant    *tenant
	class     Class
	flows     []*flow
	count     int
	heapIndex int
	// lowestPriority is the least priority since the lane was empty. overtakes jobs above it were granted since overtaken.
	lowestPriority int32
	overtakes      int
	overtakenSince time.Time
}

// queuePosition is where a queued job is in its flow and in its class. The indices are -1 for other jobs.
type queuePosition struct {
	flow                  *flow
	flowIndex, classIndex int
}

// flowKey is what the jobs of a flow have in common.
type flowKey struct {
	alone, attached, retried bool
	// The memory on any device has at most memoryBits bits, and at least leastBits.
	memoryBits, leastBits int
	level                 uint32
	needs                 uint64
	rate                  int
}

// flow holds a lane's queued jobs that are alike.
type flow struct {
	flowKey
	jobs          heap[*job]
	cells         uint64
	blockedInPass uint64 // the pass that found that none of its jobs can be placed
}

func (q *tenantQueue) virtualTime() float64 {
	if q.class == Consensus {
		return q.tenant.consensusVirtualTime
	}
	return q.tenant.virtualTime
}

func (j *job) isOlderThan(k *job) bool {
	if j.orderKey != k.orderKey {
		return j.orderKey < k.orderKey
	}
	return bytes.Compare(j.ID[:], k.ID[:]) < 0
}

func newClassQueue() *classQueue {
	return &classQueue{
		jobs: heap[*job]{less: (*job).isOlderThan, indexOf: func(j *job) *int { return &j.queuePosition.classIndex }},
		tenantQueues: heap[*tenantQueue]{
			less: func(a, b *tenantQueue) bool {
				if a.virtualTime() != b.virtualTime() {
					return a.virtualTime() < b.virtualTime()
				}
				return a.tenant.name < b.tenant.name
			},
			indexOf: func(q *tenantQueue) *int { return &q.heapIndex },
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
	c, q := s.classes[j.Class], j.tenantQueue()
	if q.count == 0 {
		s.fairness.catchUpToBaseline(j.tenant, j.Class)
		q.lowestPriority, q.overtakes = j.Priority, 0
		c.tenantQueues.push(q)
	}
	f := q.flowFor(j)
	j.queued, j.queuePosition.flow = true, f
	f.jobs.push(j)
	c.jobs.push(j)
	s.accountQueued(j, true)
	q.count++
	q.lowestPriority = min(q.lowestPriority, j.Priority)
	f.cells += j.Cells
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
	c, q := s.classes[j.Class], j.tenantQueue()
	j.queuePosition.flow.jobs.remove(j)
	j.queuePosition.flow.cells -= j.Cells
	if j.queuePosition.flow.jobs.len() == 0 {
		f := j.queuePosition.flow
		q.flows = slices.DeleteFunc(q.flows, func(x *flow) bool { return x == f })
	}
	c.jobs.remove(j)
	s.accountQueued(j, false)
	j.queued, j.queuePosition.flow = false, nil
	q.count--
	if q.count == 0 {
		c.tenantQueues.remove(q)
	}
}

// flowFor finds or makes the job's flow.
func (q *tenantQueue) flowFor(j *job) *flow {
	key := flowKey{
		alone:      j.blame.mustRunAlone,
		attached:   j.isAttached(),
		retried:    len(j.blame.avoided) > 0 || j.checks.proofsWanted > 1,
		memoryBits: bits.Len64(j.MemoryBytes + j.keptWitnessBytes()),
		leastBits:  bits.Len64(j.leastBytes()),
		level:      j.Level,
		needs:      j.Needs,
		rate:       j.rateIndex,
	}
	if at := slices.IndexFunc(q.flows, func(f *flow) bool { return f.flowKey == key }); at >= 0 {
		return q.flows[at]
	}
	f := &flow{flowKey: key, jobs: heap[*job]{less: (*job).precedes, indexOf: func(j *job) *int { return &j.queuePosition.flowIndex }}}
	q.flows = append(q.flows, f)
	return f
}

// nextFlow is the first flow, by its first job, that this pass has not found blocked.
func (q *tenantQueue) nextFlow(pass uint64) *flow {
	var best *flow
	for _, f := range q.flows {
		if f.blockedInPass != pass && (best == nil || f.jobs.first().precedes(best.jobs.first())) {
			best = f
		}
	}
	return best
}

// queuedCount counts queued jobs.
func (s *Scheduler) queuedCount() int {
	n := 0
	for _, c := range s.classes {
		n += c.jobs.len()
	}
	return n
}

// accountQueued keeps the sum of queued cells by rate key.
func (s *Scheduler) accountQueued(j *job, add bool) {
	for len(s.queuedCells) <= j.rateIndex {
		s.queuedCells = append(s.queuedCells, 0)
	}
	if add {
		s.queuedCells[j.rateIndex] += j.Cells
	} else {
		s.queuedCells[j.rateIndex] -= j.Cells
	}
}
