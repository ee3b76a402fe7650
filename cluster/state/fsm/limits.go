package fsm

import "time"

// This file bounds the size of commands and of the state, so that no client can make a voter's memory or a snapshot
// grow without limit. Many of the bounds decide whether a command is refused, so all voters must use the same values.

// Bounds of a command and its fields.
const (
	// MaxEntryBytes bounds an encoded command.
	MaxEntryBytes = 64 << 10
	// MaxSpecBytes bounds a spec, the encoded description of what a job proves.
	MaxSpecBytes = 32 << 10

	maxNameBytes      = 64  // families, variants, profiles, tenants, clusters, nodes
	maxIDBytes        = 128 // idempotency keys, token ids
	maxActorBytes     = 256
	maxDeviceBytes    = 128
	maxBuildBytes     = 128
	maxAddressBytes   = 256
	maxReasonBytes    = 1024
	maxSPKIBytes      = 512 // a member's public key, as a DER-encoded SubjectPublicKeyInfo
	maxPublicKeyBytes = 128 // a validator's public key, in its own scheme
	maxKeyDigests     = 8   // keys in the gossip keyring
)

// Bounds of the state. The Configure command can lower the bounds on jobs.
const (
	// MaxVoters bounds the voters of a cluster.
	MaxVoters = 32
	// MaxSuspects bounds the suspect proofs that an Incident lists.
	MaxSuspects = 1000
	// MaxClass is the largest number of a priority class.
	MaxClass = 15
	// MaxApprovers bounds the users who can approve dangerous actions (see DualControl).
	MaxApprovers = 16
	// MaxWorkers bounds the workers, which are counted separately from other members from log version 4 on.
	MaxWorkers = 1024
	// MaxRetired bounds the workers that one RetireWorkers command removes.
	MaxRetired = 256
	// MaxFinishedJobs bounds the finished jobs that are not pinned (pin.go), whatever the retention is. See finishedlimit.go.
	MaxFinishedJobs = 200_000
	// MaxRetention bounds the retention period of finished jobs.
	MaxRetention = 366 * 24 * time.Hour

	maxLiveJobs                  = 100_000
	maxSubscriptions             = 256 // per job
	maxTenantSubscriptions       = 16  // per tenant and job
	maxPastEndings               = 8   // earlier endings kept per job that was submitted again
	maxMembers                   = 1024
	maxRevoked                   = 1 << 16 // removed members
	maxTokens                    = 4096    // join tokens
	maxQuarantine                = 1 << 16 // quarantine entries of all kinds
	maxQuarantinePerTenant       = 256     // quarantined specs; a further spec evicts the oldest
	maxFamilies                  = 64
	maxVariants                  = 1024
	maxEpochs                    = 16 // generations of keys kept per variant of a circuit family
	maxValidators                = 1 << 16
	maxNewValidators             = 1 << 14 // from FetchesVersion on, no validator is added beyond this number
	maxRegistrations             = 16      // registrations kept per validator
	maxIncidents                 = 256
	maxRequests                  = 256    // open approval requests
	maxRequestsPerUser           = 16     // open approval requests per user
	maxJobsPerCommand            = 4096   // jobs that one bulk step of a command ends or deletes
	maxPage                      = 1000   // jobs in one page of State.Jobs
	maxPageScan                  = 20_000 // list entries examined for one page
	maxSnapshotBytes       int64 = 8 << 30
)

// The measures of a place in the limit on finished jobs (places.go). They bound the memory of a full state.
const (
	placeBytes        = 1024   // a job occupies an extra place for each full placeBytes of its variable parts
	subscriptionBytes = 192    // the memory of a subscription and its entry in the index, without its key
	pastEndingBytes   = 48     // the memory of a past ending, without its reason
	pinsWithoutPlace  = 20_000 // pinned jobs beyond this number occupy places
	placesPerPin      = 2      // the spec of an aggregate proof is larger than that of an ordinary job
)

// Bounds of registered circuits, which are the circuits that tenants upload.
const (
	// MaxCircuits bounds the registered circuits of a cluster.
	MaxCircuits = 4096
	// MaxTenantCircuits bounds the registered circuits of one tenant.
	MaxTenantCircuits = 256
	// MaxTenantCircuitBytes bounds the total size of one tenant's registered circuits.
	MaxTenantCircuitBytes = 1 << 30
	// MaxCircuitNameBytes bounds the name of a registered circuit.
	MaxCircuitNameBytes = maxNameBytes
	// MaxFloorBits bounds the floor, which is the minimum security in bits that the cluster requires of these circuits.
	MaxFloorBits = 256
	// CircuitLifetime is how long a circuit without jobs is kept after its last use.
	CircuitLifetime = 7 * 24 * time.Hour
	// FailureLifetime is how long a job that has ended without a proof protects its circuit from eviction.
	FailureLifetime = 10 * time.Minute
	// maxSuspectWorkers bounds the workers that are excluded from one job (see Suspects).
	maxSuspectWorkers = 1024
	// MaxFetched bounds the jobs that one NoteFetched command lists.
	MaxFetched = 1024
	// MaxDownloads bounds the downloads that one NoteDownloads command lists.
	MaxDownloads = 512

	// circuitFreshMS is how long a new registration is expected to wait for its first job.
	circuitFreshMS = int64(10 * time.Minute / time.Millisecond)
	// defaultFloorBits is the floor, in conjectured bits, until an operator sets another floor.
	defaultFloorBits = 80
)

// Bounds of aggregations and histories. An aggregation combines proofs (its inputs) into one proof through a tree of
// jobs (its nodes). Each input and each node counts as one position. A History is an aggregate that grows by appends,
// and its head is the job of its latest proof.
const (
	// MaxInputs bounds the inputs that a tenant names in one aggregation.
	MaxInputs = 1024
	// MaxTenantAggregations bounds the live aggregations of one tenant.
	MaxTenantAggregations = 64
	// MaxTenantHistories bounds the histories of one tenant.
	MaxTenantHistories = 64
	// MaxHistoryNameBytes bounds the name of a history.
	MaxHistoryNameBytes = maxNameBytes
	// MaxEarlierHeads bounds the earlier heads to which a history can be rewound.
	MaxEarlierHeads = 64

	// maxNodes is the size of the largest tree (see NodeKind). With a history's head, there are n = MaxInputs+1 inputs.
	// They need n nodes that each verify one input, n-1 nodes that join two nodes, and one final node.
	maxNodes                = 2 * (MaxInputs + 1)
	maxTenantPositions      = 1 << 14 // in all live aggregations of one tenant
	maxLiveAggregations     = 1024
	maxLivePositions        = 1 << 16
	maxFinishedAggregations = 4096
	maxFinishedPositions    = 1 << 20
	maxHistories            = 4096

	// maxPinned bounds the jobs that aggregations and histories keep in the state (pin.go), beyond the limits on live
	// and on finished jobs. It allows one job for each live position, the result of each finished aggregation, and the
	// current and earlier heads of each history.
	maxPinned = maxLivePositions + maxFinishedAggregations + maxHistories*(1+MaxEarlierHeads)
)

// Bounds of tenants and their usage.
const (
	// MaxWeight bounds the weight of a tenant, which determines its share of the devices.
	MaxWeight = 1000
	// MaxPriority bounds the absolute value of a job's priority.
	MaxPriority = 1000
	// MaxDeleted bounds the jobs that one DeleteJobs command lists.
	MaxDeleted = 1024
	// MaxUsageTimes bounds the tenants whose usage one RecordUsage command reports.
	MaxUsageTimes = 512
	// NodeProofBytes is the disk space reserved for the proof of an aggregation's node until the node is submitted.
	NodeProofBytes = 512 << 10
	// HourlyUsage is how long usage is kept by the hour, and DailyUsage how long it is kept by the day.
	HourlyUsage, DailyUsage = 3 * 24 * time.Hour, 400 * 24 * time.Hour

	maxTenantSettings = 4096
	maxUsage          = 1 << 19 // usage records
	trimBatches       = 1000    // trimFinished deletes an extra 1/trimBatches of the limit on finished jobs

	// familyProofBytes is the disk space reserved for a job's proof if the proof's size is not known.
	// registeredProofBytes replaces it for the job of a registered circuit, and is the size of the largest proof file
	// (container.MaxRegisteredBytes).
	familyProofBytes, registeredProofBytes = 1 << 20, 20<<20 + 1<<10
	// discardDelayMS is how long the voters may take to delete a witness after it has become due for deletion.
	discardDelayMS = int64(3 * time.Minute / time.Millisecond)
)

// Defaults of Configuration, and the default size of a page of State.Jobs.
const (
	defaultJobsPerTenant = 1000
	defaultRetention     = 24 * time.Hour
	defaultPage          = 100
)

// expiredTokenRetentionMS is how long a join token is still listed after it has expired.
const expiredTokenRetentionMS = int64(time.Hour / time.Millisecond)

// requestLifetimeMS is how long an ApprovalRequest may be approved and used.
const requestLifetimeMS = int64(24 * time.Hour / time.Millisecond)
