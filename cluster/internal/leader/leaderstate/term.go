package leaderstate

import (
	"bytes"
	"log/slog"
	"maps"
	"slices"
	"time"

	"rpp-node/cluster/internal/recording/timeline"
	"rpp-node/cluster/state/fsm"
	"rpp-node/scheduler"
)

// Config holds the dependencies and settings of a Term. Observer, VariantVersion, Seams and OutboundOnly are optional.
type Config struct {
	Name      string // the leader's node name
	Version   string // the leader's software version
	Now       func() time.Time
	Log       *slog.Logger
	State     fsm.Viewer          // read access to the replicated state
	Voters    func() []fsm.NodeID // the voters of the latest Raft configuration
	Scheduler scheduler.Config
	Heartbeat time.Duration // the interval between a worker's heartbeats
	Observer  Observer
	// VariantVersion returns the log version that introduced a built-in circuit. A worker that does not support that
	// version gets no jobs of the circuit. Nil means that every worker has every circuit.
	VariantVersion func(fsm.VariantID) uint32
	Seams          Seams // hooks that wrap the Term's components, for recording and simulation
	// OutboundOnly reports whether other nodes cannot connect to a worker. Nil means that they can.
	OutboundOnly func(fsm.NodeID) bool
	// AggregateSet identifies the set of aggregation programs in the leader's software. An aggregation of another set
	// fails, and a worker with another set gets no jobs of aggregations.
	AggregateSet fsm.Digest
	// ListsPlans is set if the Term's owner can perform the effect ListPlans, which computes the ways (plans) in which a
	// job can be proved.
	ListsPlans bool
	// Decided, which may be nil, is called for each job about which the scheduler has made a decision.
	Decided func(fsm.JobID)
}

// Term is the in-memory state of the leader during one Raft term. It connects the scheduler to the workers and to the
// replicated state. None of its fields is replicated: the next leader rebuilds them from the replicated state and from
// the workers' Hello messages.
//
// A Term has no lock and does no I/O. Its owner must serialise all calls, and after each input must call Effects and
// perform the result. A job passes through these steps:
//
//	Admit         reserves a place in the queue    reservations
//	addJob        gives the job to the scheduler   acceptIndexes
//	sendGrant     leases the job to a device       parts, witnessLeases
//	handleReport  receives the proof               receivedProofs
//	beginRelease  has the voters verify the proof  pendingReleases
//	removeJob     drops the state of the job
//
// A job is active while it is in acceptIndexes. Only active jobs have entries in receivedProofs, pendingReleases,
// timelines, audits and callers.
type Term struct {
	cfg             Config
	number          uint64    // the Raft term
	laterTermSeenAt time.Time // when a worker first announced a lease of a later term; zero if no worker has
	effects         []Effect  // queued for the next call of Effects

	scheduler        Scheduler
	events           []scheduler.Event           // the event that step is processing, followed by the queued events
	schedulerTickAt  time.Time                   // when the scheduler needs its next Tick; zero if it needs no Tick
	lastStepAt       time.Time                   // when detectSuspension last ran
	receiptRetryAt   time.Time                   // the earliest retryAt of the pending releases; zero if no retry is due
	observedCounters scheduler.Counters          // the values that were last passed to the Observer
	attempts         recentByJob[int]            // the number of attempts of each recently removed job
	violations       recentByJob[*fsm.Violation] // where a worker found a job's witness invalid
	plans            jobPlans

	// acceptIndexes has the jobs that were given to the scheduler, each with the log index of its acceptance, which
	// is never zero. A job that ends and is submitted again keeps its ID but gets a new index.
	acceptIndexes map[fsm.JobID]uint64
	sessions      map[scheduler.WorkerID]*Session // the current session of each connected worker
	// reportsAwaitingCommit maps a proposed command to the report that is acknowledged when the command is answered.
	reportsAwaitingCommit map[fsm.Command]scheduler.Fence
	// parts has the leases that this term tracks, by fence (the unique ID of a lease). An entry can outlive its lease,
	// because the worker may still report on it. The type part describes the states.
	parts map[scheduler.Fence]*part
	// witnessLeases is the subset of parts whose workers may download the job's witness: the leases that were granted
	// in this term and have not ended.
	witnessLeases   map[scheduler.Fence]*part
	pendingReleases map[fsm.JobID]*pendingRelease    // proofs that await receipts (voters' verdicts) or the commit of their release
	receivedProofs  map[fsm.JobID][]*receivedProof   // reported proofs among which the scheduler has not chosen yet
	timelines       map[fsm.JobID]*timeline.Recorder // for the jobs that have had a lease in this term
	activity        *timeline.Stream                 // the devices' recent work on jobs that have ended
	audits          map[fsm.JobID]*audit             // the evidence on which device made a split proof invalid
	callers         map[fsm.JobID][]fsm.NodeID       // the clients that may send a job's witness to a worker, latest last
	runningAudits   int                              // the number of unanswered RunAudit effects

	aggregations      map[fsm.AggregationID]*aggregation // the live aggregations
	dirtyAggregations map[fsm.AggregationID]bool         // the aggregations that the next call of Effects must examine

	usage usageProposals // the state of the periodic record of device usage

	reservations       map[fsm.JobID]uint64              // the scheduler's reservation for each job that is admitted but not yet active
	hasWorkers         bool                              // some member has the role of a worker, whether it is connected or not
	members            map[scheduler.WorkerID]fsm.NodeID // all members by name; syncMembers replaces the map and never edits it
	initialMembers     map[scheduler.WorkerID]fsm.NodeID // the members at the beginning of the term
	drained            map[scheduler.WorkerID]bool       // members that must get no new work
	quarantinedWorkers map[scheduler.WorkerID]bool       // members whose node is quarantined
	frozen             map[string]bool                   // the circuit families whose jobs an operator has put on hold
	quarantines        []fsm.Quarantine                  // the quarantine list as it was last given to the scheduler
}

// New begins the Raft term with the given number. cfg.State must already contain every command that was committed
// before that term.
func New(cfg Config, number uint64) *Term {
	if cfg.Observer == nil {
		cfg.Observer = noopObserver{}
	}
	if cfg.Decided == nil {
		cfg.Decided = func(fsm.JobID) {}
	}
	t := &Term{
		cfg: cfg, number: number, scheduler: cfg.Seams.scheduler(scheduler.New(cfg.Scheduler, number, cfg.Now())),
		acceptIndexes: map[fsm.JobID]uint64{}, sessions: map[scheduler.WorkerID]*Session{},
		parts: map[scheduler.Fence]*part{}, witnessLeases: map[scheduler.Fence]*part{},
		pendingReleases: map[fsm.JobID]*pendingRelease{}, receivedProofs: map[fsm.JobID][]*receivedProof{},
		reservations: map[fsm.JobID]uint64{}, timelines: map[fsm.JobID]*timeline.Recorder{}, audits: map[fsm.JobID]*audit{},
		callers: map[fsm.JobID][]fsm.NodeID{}, aggregations: map[fsm.AggregationID]*aggregation{}, dirtyAggregations: map[fsm.AggregationID]bool{},
		reportsAwaitingCommit: map[fsm.Command]scheduler.Fence{},
		activity:              timeline.NewStream(cfg.Now()), plans: jobPlans{waitingJobs: map[fsm.JobID][]fsm.JobID{}},
	}
	t.syncAll()
	t.initialMembers = t.members
	cfg.Log.Info("leading", "term", number, "jobs", len(t.acceptIndexes))
	return t
}

// Tick runs the scheduler's timeouts.
func (t *Term) Tick() {
	if !t.schedulerTickAt.After(t.cfg.Now()) {
		t.schedulerTickAt = time.Time{} // the scheduler sets the next time with a WakeAt action
	}
	t.step(scheduler.Tick{})
}

// Effects returns and clears the queued effects, which the owner must start in order. The owner must call Tick after
// the returned duration, unless another input comes first. Frequent inputs can thus put Tick off for ever, so periodic
// work belongs here.
func (t *Term) Effects() (list []Effect, tick time.Duration) {
	t.advanceAggregations()
	t.requestReceipts()
	t.proposeUsage()
	list, t.effects = t.effects, nil
	tick = tickIntervalMax
	for _, at := range []time.Time{t.schedulerTickAt, t.receiptRetryAt} {
		if !at.IsZero() {
			tick = min(tick, at.Sub(t.cfg.Now()))
		}
	}
	return list, max(tick, 0)
}

func (t *Term) emit(e Effect) { t.effects = append(t.effects, e) }

// sortedJobIDs returns the keys of m in ascending order. Go's random map order would make the effects
// non-deterministic.
func sortedJobIDs[V any](m map[fsm.JobID]V) []fsm.JobID {
	if len(m) == 0 {
		return nil
	}
	return slices.SortedFunc(maps.Keys(m), func(a, b fsm.JobID) int { return bytes.Compare(a[:], b[:]) })
}
