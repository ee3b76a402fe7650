package leaderstate

import (
	"bytes"
	"log/slog"
	"maps"
	"slices"
	"time"

	"rpp-node/cluster/fsm"
	"rpp-node/cluster/internal/timeline"
	"rpp-node/scheduler"
)

// Config is what a Term is made of. All of it is needed, but for Observer, Since and Seams.
type Config struct {
	Name      string
	Version   string // of the leader's release
	Now       func() time.Time
	Log       *slog.Logger
	State     fsm.Viewer
	Voters    func() []fsm.NodeID // of the latest configuration
	Scheduler scheduler.Config
	Heartbeat time.Duration // how often workers report
	Observer  Observer
	// VariantVersion says with which version of the log's commands a job's circuit came: workers that
	// do not know that one are passed over. Without it all know all.
	VariantVersion func(fsm.VariantID) uint32
	Seams          Seams
	// OutboundOnly says whether other nodes cannot connect to a worker. Nil means that they can.
	OutboundOnly func(fsm.NodeID) bool
	// AggregateSet is the set of aggregation programs that this release has. An aggregation of another
	// set fails, and a worker with another set gets no nodes.
	AggregateSet fsm.Digest
	// ListsPlans says that the owner answers the effect ListPlans.
	ListsPlans bool
}

// Term is one node's time as the leader.
type Term struct {
	cfg             Config
	number          uint64
	laterTermSeenAt time.Time // when a worker first brought a part of a later term
	effects         []Effect

	scheduler             Scheduler
	events                []scheduler.Event  // the one that the scheduler is deciding about, and those that wait
	schedulerTickAt       time.Time          // when the scheduler wants a tick, zero if it does not
	lastStepAt            time.Time          // of the latest step
	receiptRetryAt        time.Time          // when a voter is to be asked again, zero if none is
	observedCounters      scheduler.Counters // as the observer knows them
	attempts              recentByJob[int]
	violations            recentByJob[*fsm.Violation]
	plans                 jobPlans
	acceptIndexes         map[fsm.JobID]uint64 // jobs that the scheduler has, with their AcceptIndex
	sessions              map[scheduler.WorkerID]*Session
	reportsAwaitingCommit map[fsm.Command]scheduler.Fence // by the command whose commit they await
	parts                 map[scheduler.Fence]*part       // granted or adopted, and not yet taken
	witnessLeases         map[scheduler.Fence]*part       // of those, granted in this term and still leased: they open a witness
	pendingReleases       map[fsm.JobID]*pendingRelease
	receivedProofs        map[fsm.JobID][]*receivedProof   // finished proofs that the scheduler has not settled
	timelines             map[fsm.JobID]*timeline.Recorder // of those that have had a lease
	activity              *timeline.Stream
	audits                map[fsm.JobID]*audit
	callers               map[fsm.JobID][]fsm.NodeID // of attached jobs, the latest last
	runningAudits         int                        // of which the reference has not answered

	aggregations      map[fsm.AggregationID]*aggregation // the live aggregations
	dirtyAggregations map[fsm.AggregationID]bool         // the aggregations that Effects must look at

	usage usageProposals

	reservations       map[fsm.JobID]uint64
	hasWorkers         bool // among the members
	members            map[scheduler.WorkerID]fsm.NodeID
	initialMembers     map[scheduler.WorkerID]fsm.NodeID // the members at the term's beginning
	drained            map[scheduler.WorkerID]bool
	quarantinedWorkers map[scheduler.WorkerID]bool // members whose node is quarantined
	frozen             map[string]bool             // families
	quarantines        []fsm.Quarantine            // what the scheduler knows of the quarantine list
}

// New begins a term from a state that has everything that was committed before it.
func New(cfg Config, number uint64) *Term {
	if cfg.Observer == nil {
		cfg.Observer = noopObserver{}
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

// Tick lets time pass.
func (t *Term) Tick() {
	if !t.schedulerTickAt.After(t.cfg.Now()) {
		t.schedulerTickAt = time.Time{} // the step names the next one
	}
	t.step(scheduler.Tick{})
	t.proposeUsage()
}

// Effects takes what is to be done, in order, and says when a Tick is due.
func (t *Term) Effects() (list []Effect, tick time.Duration) {
	t.advanceAggregations()
	t.requestReceipts()
	list, t.effects, tick = t.effects, nil, tickIntervalMax
	for _, at := range []time.Time{t.schedulerTickAt, t.receiptRetryAt} {
		if !at.IsZero() {
			tick = min(tick, at.Sub(t.cfg.Now()))
		}
	}
	return list, max(tick, 0)
}

func (t *Term) emit(e Effect) { t.effects = append(t.effects, e) }

// sortedJobIDs lists the keys of a map in an order that does not depend on it.
func sortedJobIDs[V any](m map[fsm.JobID]V) []fsm.JobID {
	if len(m) == 0 {
		return nil
	}
	return slices.SortedFunc(maps.Keys(m), func(a, b fsm.JobID) int { return bytes.Compare(a[:], b[:]) })
}
