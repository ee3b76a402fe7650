package fsm

import (
	"slices"
)

// State is what the cluster has agreed on, up to an index of its log. It is not safe for
// concurrent use; Machine is.
type State struct {
	cluster     string
	applied     uint64
	nowMS       int64
	jump        clockJump
	clockPeakMS int64  // the latest time that a Rewind has left; 0 without one
	version     uint32 // in force; 0 before the first Finalise
	config      Configuration
	voters      []NodeID // sorted

	jobs   map[JobID]*Job
	totals Totals

	families          map[string]*Family
	keys              map[VariantID][]*Key // by epoch
	validators        map[ValidatorID]*Validator
	tokens            map[string]*Token
	members           map[NodeID]*Member
	revoked           map[NodeID]*Revocation
	quarantine        map[quarantineKey]*Quarantine
	keyring           GossipKeyring
	incidents         map[string]*Incident
	dualControl       DualControl
	recovery          recoveryInfo
	minCircuitVersion uint32 // of circuits; see SetMinVersion

	circuits      map[circuitKey]*Circuit
	circuitPolicy storedCircuitPolicy

	aggregations     map[AggregationID]*Aggregation
	histories        map[historyKey]*History
	pins             map[JobID]int  // computed from both; see pin.go
	unsubmittedNodes map[string]int // by tenant; computed from the aggregations

	tenantSettings map[string]*Tenant
	usage          map[usageKey]*Usage
	usageBatch     uint64 // of the last RecordUsage
	discarded      []Discarded

	issuer   Issuer
	outcomes []*Outcome    // oldest first
	restores []*AuditEvent // only the latest restore

	clusterSettings []Setting  // sorted by key; replaced, never modified
	overrides       []Override // likewise

	jobIndex
}

// New is the state of a cluster whose log is empty.
func New(cluster string) *State {
	return &State{
		cluster: cluster,
		config: Configuration{
			JobsPerTenantMax: defaultJobsPerTenant,
			LiveJobsMax:      maxLiveJobs,
			FinishedJobsMax:  MaxFinishedJobs,
			RetentionMS:      defaultRetention.Milliseconds(),
		},
		jobs:       map[JobID]*Job{},
		families:   map[string]*Family{},
		keys:       map[VariantID][]*Key{},
		validators: map[ValidatorID]*Validator{},
		tokens:     map[string]*Token{},
		members:    map[NodeID]*Member{},
		revoked:    map[NodeID]*Revocation{},
		quarantine: map[quarantineKey]*Quarantine{},
		incidents:  map[string]*Incident{},
		circuits:   map[circuitKey]*Circuit{},
		jobIndex:   newJobIndex(),

		aggregations:     map[AggregationID]*Aggregation{},
		histories:        map[historyKey]*History{},
		pins:             map[JobID]int{},
		unsubmittedNodes: map[string]int{},
		tenantSettings:   map[string]*Tenant{},
		usage:            map[usageKey]*Usage{},
	}
}

// SetVoters takes over the voters of Raft's configuration, which the entry at that index
// named. They are what counts even if the state is of a later index: it may come from a
// backup of another time. Beyond MaxVoters, which nobody goes who keeps to the rules, the rest
// does not count.
func SetVoters(s *State, index uint64, voters []NodeID) {
	v := slices.Clone(voters)
	slices.SortFunc(v, compareNodeIDs)
	v = slices.Compact(v)
	s.voters = v[:min(len(v), MaxVoters)]
	s.applied = max(s.applied, index)
}

// quorum is how many voters are a majority.
func quorum(voters int) int { return voters/2 + 1 }
