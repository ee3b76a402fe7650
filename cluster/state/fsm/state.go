package fsm

import (
	"slices"
)

// State is what the cluster has agreed on, up to an index of its Raft log. The package comment lists its invariants.
//
// The records in its maps are immutable. A change replaces a record, so that snapshots can share the records. Fields
// that end in MS are Unix times in milliseconds. A State is not safe for concurrent use; Machine guards it with a lock.
type State struct {
	cluster     string    // the cluster's name
	applied     uint64    // the index of the last applied log entry
	nowMS       int64     // the replicated clock, which follows the timestamps of commands (clock.go)
	jump        clockJump // a large advance of the clock that a second command has yet to confirm
	clockPeakMS int64     // the latest time from which a Rewind has set the clock back; 0 if there was no Rewind
	version     uint32    // the enabled version of the log's format; 0 means 1, until a Finalise command raises it
	config      Configuration
	voters      []NodeID // sorted

	jobs   map[JobID]*Job
	totals Totals

	families          map[string]*Family         // groups of built-in circuits, by name
	keys              map[VariantID][]*Key       // the circuit keys of each variant of a family, in order of epoch
	validators        map[ValidatorID]*Validator // of the built-in blockchain
	tokens            map[string]*Token          // join tokens, by ID
	members           map[NodeID]*Member
	revoked           map[NodeID]*Revocation // removed members
	quarantine        map[quarantineKey]*Quarantine
	keyring           GossipKeyring
	incidents         map[string]*Incident
	dualControl       DualControl // the approval of dangerous commands
	recovery          recoveryInfo
	minCircuitVersion uint32 // superseded built-in circuits below this version are refused; see SetMinVersion

	circuits      map[circuitKey]*Circuit // the circuits that tenants have registered
	circuitPolicy storedCircuitPolicy

	aggregations     map[AggregationID]*Aggregation // requests to combine several proofs into one proof
	histories        map[historyKey]*History        // named aggregate proofs that grow by appending
	pins             map[JobID]int                  // how often aggregations and histories need each job; derived (pin.go)
	unsubmittedNodes map[string]int                 // per tenant, the aggregation nodes that have no job yet; derived

	tenantSettings map[string]*Tenant
	usage          map[usageKey]*Usage
	usageBatch     uint64      // the Batch of the last RecordUsage
	discarded      []Discarded // recently deleted jobs, oldest first; not in snapshots

	issuer   Issuer        // the cluster's intermediate CA
	outcomes []*Outcome    // what recent API calls have done, so that a retry is not applied twice; oldest first
	restores []*AuditEvent // the audit record of the latest restore; at most one element

	clusterSettings []Setting  // sorted by key; replaced, never modified
	overrides       []Override // the settings that an operator has set; also sorted, and never modified

	jobIndex // derived from jobs; not in snapshots

	// The remaining fields save scans of the records above. They are not in snapshots, and affect no command's outcome.
	circuitsByTenant map[string]map[Digest]*Circuit // by fingerprint; see setCircuit
	usageTotals      map[string]Amounts             // by tenant; see setUsage
	usageMergedDay   int64                          // the day, counted from 1970, on which expireUsage last ran
	discardedCounts  map[string]int                 // the entries of discarded, by tenant
	dropped          droppedReferences
	recordSum        *recordSum // nil until the first call of Machine.Checksum
}

// New returns the state of a cluster whose log is empty.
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

		circuitsByTenant: map[string]map[Digest]*Circuit{},
		usageTotals:      map[string]Amounts{},
		discardedCounts:  map[string]int{},
		dropped:          droppedReferences{identity: new(byte)},
	}
}

// SetVoters records the voters of the Raft configuration in the log entry at index. They replace the state's voters
// even if the state has applied a later index, because the state may come from a backup with other voters. Voters
// beyond MaxVoters are ignored, but a correct leader never adds that many.
func SetVoters(s *State, index uint64, voters []NodeID) {
	v := slices.Clone(voters)
	slices.SortFunc(v, compareNodeIDs)
	v = slices.Compact(v)
	s.voters = v[:min(len(v), MaxVoters)]
	s.applied = max(s.applied, index)
}

// quorum returns the size of the smallest majority of that many voters.
func quorum(voters int) int { return voters/2 + 1 }
