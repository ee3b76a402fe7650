package splitmodel

import (
	"slices"
	"time"
)

// Host is the simulation in which a proof runs. Its methods must not call the proof.
type Host interface {
	// Wake asks for a call of Advance after at most that time.
	Wake(after time.Duration)
	Observe(Event, *Member)
}

// Event is something that a member has done.
type Event uint8

// The events.
const (
	TaskDone     Event = iota // It has finished a task.
	ResultUsed                // Its result is the first for some shard of this step.
	ShardsStolen              // It has warmed up, and takes shards over.
	ShardHedged               // It begins to compute the shard of a late member.
)

// Device is what a member runs on.
type Device interface {
	// Running reports whether the device has begun the part, even if that is paused.
	Running() bool
	// Answers reports whether the device computes at this moment, and its results reach the coordinator.
	Answers() bool
	// Clock is how long the device has worked on the part, without pauses.
	Clock() time.Duration
	// Slowdown is how many times longer than usual the device takes at present.
	Slowdown() float64
}

// Member is a participant of a proof. The caller sets the exported fields.
type Member struct {
	*Results
	Device    Device
	Rank      int           // its position in the group; 0 for the coordinator
	Whole     time.Duration // for the whole proof on its device, when nothing slows it
	MaxBlocks int           // in blocks
	Share     int           // the number of shards that it should own, at least 1
	Serial    Serial
	// NeedsConfirmation is for a GPU in a hiding proof. If it leaves, other members build its whole subtrees again.
	NeedsConfirmation bool

	joinedLate      bool // It has come after the shards were given out.
	reportedResults bool // It has told a new coordinator which results it has.
	hasQuotient     bool // from this coordinator

	proof *Proof
	owned bitSet
	// stillComputes has the shards that have moved to another member during this step, but are left to this member.
	stillComputes bitSet
	task          task
	idleSince     time.Duration // since when it has had nothing to do in this step; zero otherwise
	// lateCount counts how often it was so late that it lost shards. It takes none before mayStealAt.
	lateCount  int
	mayStealAt time.Duration
}

// FrugalTime is the time of a whole proof in frugal mode. A frugal coordinator has that time, and room for all blocks.
func FrugalTime(normal time.Duration) time.Duration { return normal + normal*3/10 }

// TaskLeft is how long the member's device still needs for its present task.
func (m *Member) TaskLeft() time.Duration {
	if !m.task.busy {
		return 0
	}
	return max(m.task.due-m.Device.Clock(), 0)
}

// EndTask adds the present task to the results of a member whose proof no longer advances.
func (m *Member) EndTask() {
	if m.task.busy {
		m.completeTask()
	}
}

// Proof is the progress of one attempt of a group.
type Proof struct {
	Fractions WorkFractions
	Open      bool          // Members that join later may take shards over.
	Wire      time.Duration // The quotient takes this long to reach a member.

	host           Host
	members        []*Member // The coordinator is first.
	now            time.Duration
	begun          bool
	beganAlone     bool // It had no helper when it began.
	shardsAssigned bool // The shards have been given out.
	step           int
	done           bitSet                  // the shards that have a result in this step
	byGPUs         [len(proofSteps)]bitSet // by step, the shards whose results come from a member with NeedsConfirmation
	ownerlessSince time.Duration           // since when some shard has had no owner; zero otherwise
	takeover
}

// New returns a proof without members. The first member to join is its coordinator.
func New(h WorkFractions, host Host) *Proof { return &Proof{Fractions: h, host: host} }

// Join adds a member.
func (p *Proof) Join(m *Member) {
	m.proof = p
	m.joinedLate = p.begun
	p.members = append(p.members, m)
}

// Leave removes a helper. The next Advance gives its shards to the other members.
func (p *Proof) Leave(m *Member) {
	p.members = slices.DeleteFunc(p.members, func(other *Member) bool { return other == m })
}

// Members returns the present members, beginning with the coordinator. The caller must not change the list.
func (p *Proof) Members() []*Member { return p.members }

// Begin lets Advance give out the shards. If the proof resumes, each shard stays with the member that has its results.
func (p *Proof) Begin(resumes bool) {
	p.begun = true
	p.mayHaveResults = resumes
	p.beganAlone = len(p.members) == 1
}

// Begun reports whether Begin has been called.
func (p *Proof) Begun() bool { return p.begun }

// Progress returns the present step, and the fraction of its shards that have no result yet.
func (p *Proof) Progress() (step int, left float64) {
	return p.step, 1 - float64(p.done.count())/float64(p.Fractions.Shards)
}

// State is the result of Advance.
type State uint8

// The states.
const (
	Working     State = iota
	LacksMemory       // The members lack the memory for all shards, and wait for a newcomer. Call Advance regularly.
	GivenUp           // No newcomer has come in time.
	Finished
)

// An open group with too little memory waits for a newcomer for half as long as it has run, within these bounds.
const shortageMin, shortageMax = 5 * time.Second, 20 * time.Second

// Advance is the coordinator's loop. While the coordinator's device works, the host calls it when Wake has asked for it,
// and whenever something has happened to a member.
func (p *Proof) Advance(now time.Duration) State {
	p.now = now
	p.collectResults()
	p.detectEarlierResults()
	if !p.shardsAssigned {
		if p.awaitsEarlierResults() {
			return Working
		}
		p.assignInitialShards()
		p.beginStep(traceStep)
	}
	for p.done == p.Fractions.allShards() && !p.members[0].task.busy {
		if p.step == QueryStep {
			return Finished
		}
		p.beginStep(p.step + 1)
	}
	state := Working
	if !p.assignOwnerless() {
		timeout := min(max(p.members[0].Device.Clock()/2, shortageMin), shortageMax)
		if !p.Open || now-p.ownerlessSince >= timeout {
			return GivenUp
		}
		state = LacksMemory
	}
	for _, m := range p.members {
		p.dispatch(m)
	}
	return state
}
