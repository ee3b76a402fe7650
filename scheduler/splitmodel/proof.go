package splitmodel

import (
	"slices"
	"time"
)

// The cluster's simulator and the capacity planner need to know when a group of devices would finish a proof, without
// proving anything. Proof therefore imitates the coordinator of prover/engine/split, with a duration in place of each
// computation. The simulation that uses it is called the host, and supplies the clock.
//
// A proof is a fixed sequence of steps (proofSteps), and a step ends when every shard (a range of rows) has a result.
// Each shard has an owner, which must first extend the block of consecutive shards that contains it. The slowest member
// would thus set the pace of every step, so an idle member can help in two ways:
//
//   - It steals shards from a busy member: it extends their blocks, and becomes their owner.
//   - It hedges: it computes the shard of a late member as well, and the first result is used.

// Host is the simulation in which a proof runs. Its methods must not call the proof.
type Host interface {
	// Wake asks the host to call Advance after at most the given time.
	Wake(after time.Duration)
	// Observe notifies the host of a member's event.
	Observe(Event, *Member)
}

// Event is something that a member has done.
type Event uint8

// The events.
const (
	TaskDone     Event = iota // It has finished a task.
	ResultUsed                // Its result is the first for some shard of this step.
	ShardsStolen              // It has extended the blocks of other members' shards, and takes those shards over.
	ShardHedged               // It begins to compute the shard of a late member.
)

// Device is what a member runs on.
type Device interface {
	// Running reports whether the device has begun its work for this proof, even if that work is paused.
	Running() bool
	// Answers reports whether the device computes at this moment, and its results reach the coordinator.
	Answers() bool
	// Clock is how long the device has worked on this proof, without pauses.
	Clock() time.Duration
	// Slowdown is how many times longer than usual the device takes at present.
	Slowdown() float64
}

// Member is a participant of a proof. The caller sets the exported fields.
type Member struct {
	*Results
	Device    Device
	Rank      int           // its index in the group; 0 for the coordinator
	Whole     time.Duration // the time that its device would need to make the whole proof alone, without Slowdown
	MaxBlocks int           // the number of blocks that fit its memory
	Share     int           // the number of shards that it should own, at least 1
	Serial    Serial        // its overhead for work that runs on one thread
	// NeedsConfirmation is set for a GPU in a zero-knowledge proof. If such a member leaves, other members rebuild its
	// Merkle subtrees completely, and not only the parts that the queries need.
	NeedsConfirmation bool

	joinedLate      bool // It joined after Begin.
	reportedResults bool // It has reported its earlier results to a new coordinator.
	hasQuotient     bool // It has received the quotient from this coordinator.

	proof *Proof
	owned bitSet // its shards; a shard has at most one owner
	// stillComputes has the shards that another member has stolen during this step, but that this member still computes
	// for this step.
	stillComputes bitSet
	task          task
	lost          time.Duration // to other work, since its last task began
	idleSince     time.Duration // since when it has had nothing to do in this step; zero otherwise
	// lateCount counts how often it was so late that it lost shards to a hedge. It steals no shard before mayStealAt.
	lateCount  int
	mayStealAt time.Duration
}

// FrugalTime converts the normal time of a whole proof to its time in frugal mode, which recomputes rows instead of
// storing them. A frugal coordinator is modelled with that time, and with the capacity for all blocks. The factor of 1.3
// is an estimate.
func FrugalTime(normal time.Duration) time.Duration { return normal + normal*3/10 }

// TaskLeft is how long the member's device still needs for its present task.
func (m *Member) TaskLeft() time.Duration {
	if !m.task.busy {
		return 0
	}
	return max(m.task.due-m.Device.Clock(), 0)
}

// Delay lengthens the member's next task, because other work takes its cores for that long.
func (m *Member) Delay(lost time.Duration) { m.lost += lost }

// EndTask counts the member's present task as finished. It is for a proof on which Advance is no longer called.
func (m *Member) EndTask() {
	if m.task.busy {
		m.completeTask()
	}
}

// Proof models one attempt of a group at a proof. The host creates it with New, adds members with Join, calls Begin,
// and then calls Advance until that returns Finished or GivenUp. Members may join and leave between those calls. All
// points in time are durations on the host's clock, except where a device's Clock is named.
type Proof struct {
	Fractions WorkFractions // how the time of the whole proof is divided
	Open      bool          // Members that join later may take shards over.
	Wire      time.Duration // The quotient takes this long to reach a member.

	host           Host
	members        []*Member // The coordinator is first.
	now            time.Duration
	begun          bool
	beganAlone     bool                    // It had no helper when it began.
	shardsAssigned bool                    // The shards have been given out.
	step           int                     // the present step, an index of proofSteps
	done           bitSet                  // the shards that have a result in this step
	byGPUs         [len(proofSteps)]bitSet // by step, the shards whose results come from a member with NeedsConfirmation
	ownerlessSince time.Duration           // since when some shard has had no owner; zero otherwise
	takeover                               // the state for using the results that members have from an earlier coordinator
}

// New returns a proof without members. The first member to join is its coordinator.
func New(work WorkFractions, host Host) *Proof { return &Proof{Fractions: work, host: host} }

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

// Begin marks the start of the proof; Advance then assigns the shards. resumes says that the members may have results
// from an earlier coordinator. Each shard then stays with the member that has its results.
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
	LacksMemory       // The members lack the memory for all shards, and wait for a joiner. Call Advance regularly.
	GivenUp           // The members lack the memory, and no member can join or none has joined in time.
	Finished
)

// An open group (see Proof.Open) whose members lack the memory for all shards waits for another member to join. It waits
// for half as long as its coordinator has worked, within these bounds: after 30 s of work, for example, for 15 s.
const shortageMin, shortageMax = 5 * time.Second, 20 * time.Second

// Advance runs one iteration of the coordinator's loop at the time now. It collects the results that are due, moves past
// the finished steps, finds owners for the shards that have none, and gives the members their next tasks.
//
// While the coordinator's device works, the host must call Advance when a time that was passed to Wake has elapsed, and
// whenever a member's state has changed.
func (p *Proof) Advance(now time.Duration) State {
	p.now = now
	p.collectResults()
	p.detectEarlierResults()
	if !p.shardsAssigned {
		mustWait := p.waitForEarlierResults()
		if mustWait {
			return Working
		}
		p.assignInitialShards()
		p.beginStep(traceStep)
	}
	// A step is over when every shard has a result and the coordinator has finished its own task.
	for p.done == p.Fractions.allShards() && !p.members[0].task.busy {
		if p.step == QueryStep {
			return Finished
		}
		p.beginStep(p.step + 1)
	}
	state := Working
	allOwned := p.assignOwnerless()
	if !allOwned {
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
