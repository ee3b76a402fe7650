package scheduler

import (
	"bytes"
	"math/bits"
	"slices"
	"time"
)

// The queue of waiting jobs has three levels:
//
//	classQueue        one for each class of urgency
//	  tenantQueue     one for each tenant with queued jobs in that class
//	    flow          that tenant's jobs with similar demands on a device (flowKey)
//
// Because of the flows, a job that no device can take at the moment need not hold back other jobs. For example, a
// tenant's small jobs pass its large job while the only large device is busy. order.go decides which job goes first.

// classQueue is the queue of one class.
type classQueue struct {
	// jobs has all queued jobs of the class, with the oldest first.
	jobs heap[*job]
	// tenantQueues has the non-empty tenant queues. The first has the least virtual time, so it is that tenant's turn.
	tenantQueues heap[*tenantQueue]
	// overtakenSince is when another class first went before this class since this class was last served, or zero.
	overtakenSince time.Time
	waits          waitSamples
}

// tenantQueue is what a tenant has queued in one class.
type tenantQueue struct {
	tenant    *tenant
	class     Class
	flows     []*flow
	count     int
	heapIndex int
	// lowestPriority is the least priority that has been queued since the queue was last empty. overtakes counts the
	// jobs above that priority that have been granted (given a device) since overtakenSince. See recordOvertake.
	lowestPriority int32
	overtakes      int
	overtakenSince time.Time
}

// queuePosition locates a queued job in the heaps of its flow and of its class. The indices are -1 while the job is not
// queued.
type queuePosition struct {
	flow                  *flow
	flowIndex, classIndex int
}

// flowKey is what the jobs of a flow have in common.
type flowKey struct {
	// alone is for jobs that must have a device to themselves, and attached for jobs whose caller (the submitting
	// program) sends the witness to the worker. retried is for jobs that avoid some devices after a failure, or that
	// need proofs from two devices.
	alone, attached, retried bool
	// These are the bit lengths of the most and the least memory that the job needs on a device, so the jobs of a flow
	// differ by less than a factor of two.
	memoryBits, leastBits int
	level                 uint32 // Job.Level, the software level that a worker must support
	needs                 uint64 // Job.Needs, the features that a device must have
	rate                  int    // job.rateIndex, which selects the measured speeds that apply to the job
}

// flow holds the jobs of a tenantQueue that have the same flowKey. It is removed when it becomes empty.
type flow struct {
	flowKey
	jobs          heap[*job]
	cells         uint64 // the total size of the jobs, in trace elements
	blockedInPass uint64 // the latest pass over the queue that has found no device for a job of this flow
	// mixed is false if a device suits either all jobs of the flow or none, and all jobs are equally long.
	mixed bool
}

// isInterchangeableWith reports whether two jobs can use the same devices, and take the same time there.
func (j *job) isInterchangeableWith(k *job) bool {
	neverLeased := j.cohort != nil && k.cohort != nil
	return neverLeased && j.Cells == k.Cells && j.Key == k.Key && requirementsOf(j) == requirementsOf(k)
}

// searchWindow returns the jobs among which a placement pass seeks one that can go before the flow's first job. In a long
// flow, the window moves on with each pass.
func (f *flow) searchWindow(pass uint64) []*job {
	windows := (f.jobs.len() + searchedJobsMax - 1) / searchedJobsMax
	start := int(pass%uint64(windows)) * searchedJobsMax
	return f.jobs.items[start:min(start+searchedJobsMax, f.jobs.len())]
}

// virtualTime returns the tenant's clock for fair queueing (fair_queueing.go), which advances as the tenant is charged
// for device time. Consensus jobs have a separate clock.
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

func sortByAge(jobs []*job) {
	slices.SortFunc(jobs, func(a, b *job) int {
		if a.isOlderThan(b) {
			return -1
		}
		return 1
	})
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

// tenantQueue returns the queue of the job's tenant and class, and creates it if necessary.
func (j *job) tenantQueue() *tenantQueue {
	t := j.tenant
	if t.queues[j.Class] == nil {
		t.queues[j.Class] = &tenantQueue{tenant: t, class: j.Class, heapIndex: -1}
	}
	return t.queues[j.Class]
}

// enqueue queues the job, and records the reason why it waits. A job that returns to the queue regains its place by
// age. Two kinds of job stay out of the queue: an attached job while its caller is absent, and a parked job, which no
// present device can hold (stranded.go).
func (s *Scheduler) enqueue(j *job, reason explanation) {
	j.decision = reason
	if len(j.leases) == 0 { // A job that waits for a second device keeps the state of its running attempt.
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
		// Advance the tenant's virtual time, so that it cannot save up turns while it has nothing queued.
		s.fairness.catchUpToBaseline(j.tenant, j.Class)
		q.lowestPriority, q.overtakes = j.Priority, 0
		c.tenantQueues.push(q)
	}
	f := q.flowFor(j)
	j.queued, j.queuePosition.flow = true, f
	if f.jobs.len() > 0 && !j.isInterchangeableWith(f.jobs.first()) {
		f.mixed = true
	}
	f.jobs.push(j)
	c.jobs.push(j)
	s.accountQueued(j, true)
	q.count++
	q.lowestPriority = min(q.lowestPriority, j.Priority)
	f.cells += j.Cells
}

// dequeue removes the job from the queue, if it is there, and releases the devices that are reserved or held for it.
func (s *Scheduler) dequeue(j *job) {
	if j.reservedDevice != nil {
		j.reservedDevice.reservedFor = nil
		j.reservedDevice = nil
	}
	s.groups.stopFormingGroup(j)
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

// flowFor returns the job's flow, and creates it if necessary.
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

// nextFlow returns the flow whose first job goes first, among the flows that are not blocked in this placement pass. It
// returns nil if all are blocked.
func (q *tenantQueue) nextFlow(pass uint64) *flow {
	var best *flow
	for _, f := range q.flows {
		if f.blockedInPass != pass && (best == nil || f.jobs.first().precedes(best.jobs.first())) {
			best = f
		}
	}
	return best
}

// queuedCount counts the jobs in the queues of all classes.
func (s *Scheduler) queuedCount() int {
	n := 0
	for _, c := range s.classes {
		n += c.jobs.len()
	}
	return n
}

// accountQueued adds the job's cells to Scheduler.queuedCells, or subtracts them.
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
