package sim

import (
	"bytes"
	"hash/fnv"
	"slices"
	"time"

	"github.com/zeebo/blake3"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	"rpp-node/cluster/internal/leader/leaderstate"
	"rpp-node/cluster/internal/workerstate"
	"rpp-node/cluster/state/fsm"
	"rpp-node/scheduler"
)

// oracle watches a run. What it counts must be zero in the end.
type oracle struct {
	w *world

	seen    uint64            // the newest entry that any voter has applied
	entries map[uint64]uint64 // hashes of the entries that voters applied
	digests map[uint64]fsm.Digest
	acks    []ack
	really  map[fsm.JobID]uint8 // voters that verified the job's only proof and stored it, as bits
	first   map[fsm.JobID]uint64
	lives   map[uint64]uint64 // of verdicts: which life of the job they are about
	terms   map[*term]*watch
	lied    map[string]bool            // devices, as helpers
	recalls map[scheduler.Fence]string // why helpers had to make way for other work
	surplus map[scheduler.Fence]bool   // the helpers that were refused while their tenant or their group was at its limit
	// referring says that a leader is being given a voter's journal.
	referring bool

	circuits []fsm.Circuit // after the newest entry
	// fetched has the jobs whose proofs their tenants have, and forgotten has the jobs that went with their circuits or expired.
	fetched, forgotten map[fsm.JobID]bool

	feeds map[fsm.JobID]int // complete feeds of attached jobs

	aggregates aggregatesSeen
	measures   []string // the quarantines and drains of workers after the newest entry

	duplicated, unverified, diverged int
}

// ack is a submit whose client was told that it is accepted.
type ack struct {
	tenant, key string
	job         fsm.JobID
}

// watch is the oracle around a term's scheduler.
type watch struct {
	leaderstate.Scheduler
	t       *term
	lives   map[scheduler.JobID]uint64 // with which entry the jobs came that it was told of
	last    scheduler.Fence
	latest  map[place]scheduler.Fence
	grants  map[scheduler.JobID]*burst
	barred  map[scheduler.JobID][]scheduler.WorkerID // the workers that are known to have corrupted a hiding job
	proved  map[scheduler.JobID]scheduler.DeviceID   // whose proof was assembled
	repeat  map[scheduler.JobID]rejected
	callers map[scheduler.JobID]*presence // of attached jobs

	waiting map[place]time.Duration // since when a queued job has had an idle device

	builds map[scheduler.WorkerID]string // of each worker's latest session

	understaffed map[fsm.JobID]time.Duration // since when a running proof has had idle devices that would help it
	hung         map[*member]*hold           // of the hung coordinators that have helpers, and whose workers the leader hears

	held         []scheduler.DeviceID                     // at the last audit
	forming      scheduler.JobID                          // for which they were held
	heldIdle     map[scheduler.DeviceID]time.Duration     // since when a device has been held while no held device had a part
	troubled     map[scheduler.DeviceID]time.Duration     // until when a group may avoid a device
	groupDevices map[scheduler.JobID][]scheduler.DeviceID // the devices that have been in the job's groups

	memo *memo // nil outside checkProgress

	veterans map[fsm.NodeID]bool // the members at the term's beginning
	tenures  []tenure            // leases that ran at the last audit, or began since
	had      map[holding]bool
	turn     int // chooses the job and the worker that checkAccess tries next
}

// rejected is a proof that is to be made once more.
type rejected struct {
	at     time.Duration
	device scheduler.DeviceID
}

// burst counts what happens within a second.
type burst struct {
	since time.Duration
	count int
}

type place struct {
	job    scheduler.JobID
	device scheduler.DeviceID
}

func newOracle(w *world) *oracle {
	return &oracle{
		w: w, entries: map[uint64]uint64{}, digests: map[uint64]fsm.Digest{}, really: map[fsm.JobID]uint8{}, feeds: map[fsm.JobID]int{},
		first: map[fsm.JobID]uint64{}, lives: map[uint64]uint64{}, terms: map[*term]*watch{}, lied: map[string]bool{},
		fetched: map[fsm.JobID]bool{}, forgotten: map[fsm.JobID]bool{}, recalls: map[scheduler.Fence]string{}, surplus: map[scheduler.Fence]bool{},
		aggregates: aggregatesSeen{forgotten: map[fsm.AggregationID]bool{}, live: map[fsm.AggregationID]*liveAggregation{}},
	}
}

// Every so many entries states are compared and checked.
const (
	digestEvery = 8
	checkEvery  = 32
)

func hashOf(b []byte) uint64 {
	h := fnv.New64a()
	h.Write(b)
	return h.Sum64()
}

// applied looks at an entry that a voter has executed.
func (o *oracle) applied(v *voter, index uint64, e entry, c fsm.Command, r fsm.Result) {
	h := hashOf(e.data) ^ e.term
	o.w.mix(h)
	if old, ok := o.entries[index]; ok && old != h {
		o.diverged++
		o.w.violate("%s: entry %d is not what another voter applied", v.name, index)
	}
	o.entries[index] = h
	sparse := uint64(1)
	if m := o.w.mixed; m != nil { // Its state is large.
		sparse = uint64(m.workers * m.workers)
	}
	if index%(digestEvery*sparse) == 0 {
		o.compare(v, index)
	}
	if index <= o.seen {
		return
	}
	o.seen = index
	if index%(checkEvery*sparse) == 0 {
		if err := fsm.CheckInvariants(v.state); err != nil {
			o.w.violate("%s: entry %d: %v", v.name, index, err)
		}
	}
	for _, e := range r.Events {
		if e.Kind == fsm.QuarantineChanged {
			o.w.hit(seenQuarantine)
		}
	}
	if o.w.seams.Circuits {
		o.checkCircuits(v, c, r)
	}
	if o.w.seams.Aggregates {
		o.checkAggregates(v, e.term, c, r)
	}
	o.checkMeasures(v.state, c, r)
	o.judge(v, index, e, c, r)
}

// judge looks at what a command has done, once.
func (o *oracle) judge(v *voter, index uint64, e entry, c fsm.Command, r fsm.Result) {
	if r.Err != nil {
		return
	}
	o.checkCommand(v, c, r)
	switch c := c.(type) {
	case *fsm.ReleaseJob:
		if !r.Existing {
			o.released(index, c)
		}
	case *fsm.FailJob:
		if life := o.lives[hashOf(e.data)]; len(r.Events) > 0 && life != 0 && life != r.Job.AcceptIndex {
			o.w.violate("%s: a verdict about an earlier life of job %x ends it", v.name, c.Job[:4])
		}
	case *fsm.CloseIntake:
		o.w.hit(seenClosed)
	case *fsm.SubmitJob:
		if r.Existing && r.Job.RevivalCount > 0 && r.Job.AcceptIndex == index {
			o.w.hit(seenRevived)
		}
	}
}

func (o *oracle) released(index uint64, c *fsm.ReleaseJob) {
	w := o.w
	w.tracef("released %x by entry %d", c.Job[:4], index)
	if at, ok := o.first[c.Job]; ok {
		o.duplicated++
		w.violate("job %x was released by entry %d, and again by %d", c.Job[:4], at, index)
	}
	o.first[c.Job], w.spec(c.Job).released = index, w.now
	if w.spec(c.Job).statement.Attached {
		o.releasedAttached(c.Job)
	}
	signed := map[fsm.NodeID]bool{}
	for _, r := range c.Receipts {
		if i := slices.Index(w.voterIDs, r.Voter); i >= 0 && o.really[c.Job]&(1<<i) != 0 {
			signed[r.Voter] = true
		}
	}
	if len(signed) < w.quorum() {
		o.unverified++
		w.violate("job %x was released, %d voters of %d have verified it", c.Job[:4], len(signed), len(w.voters))
	}
	if c.ProofDigest != blake3.Sum256(proofOf(c.Job)) {
		o.unverified++
		w.violate("job %x was released with a false proof", c.Job[:4])
	}
}

// compare holds a state against those of other voters at the same index.
func (o *oracle) compare(v *voter, index uint64) {
	d := v.state.Digest()
	o.w.mix(uint64(d[0]) | uint64(d[1])<<8 | uint64(d[2])<<16)
	if old, ok := o.digests[index]; ok && old != d {
		o.diverged++
		o.w.violate("%s: its state at %d is not that of another voter", v.name, index)
	}
	o.digests[index] = d
}

// verified notes that a voter has verified the job's proof and keeps it.
func (o *oracle) verified(voter int, job fsm.JobID) { o.really[job] |= 1 << voter }

// acknowledged notes what a client was told.
func (o *oracle) acknowledged(r *request, job fsm.JobID) {
	o.w.tracef("accepted %x for %s under %s", job[:4], r.tenant, r.key)
	o.acks = append(o.acks, ack{r.tenant, r.key, job})
}

// began notes a term.
func (o *oracle) began(t *term, s leaderstate.Scheduler) *watch {
	o.terms[t] = &watch{
		Scheduler: s, t: t, lives: map[scheduler.JobID]uint64{}, latest: map[place]scheduler.Fence{}, grants: map[scheduler.JobID]*burst{},
		proved: map[scheduler.JobID]scheduler.DeviceID{}, repeat: map[scheduler.JobID]rejected{},
		veterans: map[fsm.NodeID]bool{}, had: map[holding]bool{}, callers: map[scheduler.JobID]*presence{},
		barred: map[scheduler.JobID][]scheduler.WorkerID{},
		builds: map[scheduler.WorkerID]string{}, troubled: map[scheduler.DeviceID]time.Duration{}, groupDevices: map[scheduler.JobID][]scheduler.DeviceID{},
	}
	for _, m := range t.v.state.Members() {
		o.terms[t].veterans[m.ID] = true
	}
	return o.terms[t]
}

// proposed notes which life of a job a verdict is about.
func (o *oracle) proposed(t *term, p leaderstate.Propose) {
	if f, ok := p.Command.(*fsm.FailJob); ok && p.Delay == 0 {
		o.lives[hashOf(p.Data)] = o.terms[t].lives[scheduler.JobID(f.Job)]
	}
}

// received looks at a message that has reached a worker.
func (o *oracle) received(l *link, m *internalv1.LeaderMessage) {
	w, g := l.w, m.GetGrant()
	if welcome := m.GetWelcome(); welcome != nil {
		o.welcomed(l, welcome)
	}
	if r := m.GetRevoke(); r != nil {
		w.revoked[workerstate.FenceOf(r.Fence)] = r.Reason
	}
	if g == nil {
		return
	}
	if !slices.ContainsFunc(w.slots, func(s *slot) bool { return s.name == g.Device }) {
		o.w.violate("%s gets a part for %s", w.name, g.Device)
	}
	if sp := o.w.spec(fsm.JobID(g.Job)); g.Attached != sp.statement.Attached || !g.Attached && !g.Crew.GetJoins() && !bytes.Equal(g.Witness, sp.witness) {
		o.w.violate("%s gets a witness that is not the job's", w.name)
	}
	if g.Crew.GetJoins() && len(g.Witness) > 0 {
		o.w.violate("%s joins a running proof, but gets the witness from a voter", w.name)
	}
	if c := o.w.spec(fsm.JobID(g.Job)).circuit; c != nil && !bytes.Equal(g.CircuitValuesDigest, c.blobs.ValuesDigest[:]) {
		o.w.violate("%s gets a job without the digest of its circuit's values", w.name)
	}
	if g.Crew.GetSeat() > 0 && len(g.Feeders) > 0 {
		o.w.violate("%s may take the traces from a caller, but is a helper", w.name)
	}
	o.checkNodeGrant(w, g)
	for _, p := range w.state.Parts() {
		if w.ended[p] != 0 && p.Group == nil && g.Crew == nil && p.Device.Name == g.Device && p.Job == [32]byte(g.Job) {
			o.reportedAgain(w, p, g.Fence.Term)
		}
	}
}
