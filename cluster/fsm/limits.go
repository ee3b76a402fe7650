package fsm

import "time"

// Bounds of what a command may carry.
const (
	// MaxEntryBytes bounds an encoded command.
	MaxEntryBytes = 64 << 10
	// MaxSpecBytes bounds a canonical spec.
	MaxSpecBytes = 32 << 10

	maxNameBytes      = 64  // families, variants, profiles, tenants, clusters, nodes
	maxIDBytes        = 128 // idempotency keys, token ids
	maxActorBytes     = 256
	maxDeviceBytes    = 128
	maxBuildBytes     = 128
	maxAddressBytes   = 256
	maxReasonBytes    = 1024
	maxSPKIBytes      = 512
	maxPublicKeyBytes = 128 // a validator's public key, in its own scheme
	maxKeyDigests     = 8   // of a gossip keyring
)

// Bounds of the state. Those of jobs can be lowered by Configure.
const (
	// MaxVoters bounds the voters of a cluster.
	MaxVoters = 32
	// MaxSuspects bounds the proofs that an incident names.
	MaxSuspects = 1000
	// MaxClass is the largest number of a priority class.
	MaxClass = 15
	// MaxApprovers bounds the people that dual control names.
	MaxApprovers = 16
	// MaxWorkers bounds the workers, which are counted apart from other members from version 4 on.
	MaxWorkers = 1024
	// MaxRetired bounds the workers that one command retires.
	MaxRetired = 256
	// MaxFinishedJobs bounds the finished jobs, whatever the retention is.
	MaxFinishedJobs = 200_000
	// MaxRetention bounds how long a finished job is kept.
	MaxRetention = 366 * 24 * time.Hour

	maxLiveJobs                  = 100_000
	maxSubscriptions             = 256 // of one job
	maxTenantSubscriptions       = 16  // of one tenant to one job
	maxPastEndings               = 8   // remembered of a job that was revived
	maxMembers                   = 1024
	maxRevoked                   = 1 << 16
	maxTokens                    = 4096
	maxQuarantine                = 1 << 16
	maxQuarantinePerTenant       = 256 // specs: the oldest makes room
	maxFamilies                  = 64
	maxVariants                  = 1024
	maxEpochs                    = 16 // of one variant, kept at a time
	maxValidators                = 1 << 16
	maxRegistrations             = 16 // of one validator, kept at a time
	maxIncidents                 = 256
	maxRequests                  = 256
	maxRequestsPerUser           = 16   // of one person
	maxJobsPerCommand            = 4096 // finished jobs, by one command
	maxPage                      = 1000
	maxPageScan                  = 20_000 // jobs looked at for one page
	maxSnapshotBytes       int64 = 8 << 30
)

// Bounds of registered circuits.
const (
	// MaxCircuits bounds the registered circuits of a cluster.
	MaxCircuits = 4096
	// MaxTenantCircuits bounds the registered circuits of one tenant.
	MaxTenantCircuits = 256
	// MaxTenantCircuitBytes bounds the size of one tenant's registered circuits together.
	MaxTenantCircuitBytes = 1 << 30
	// MaxCircuitNameBytes bounds the name of a registered circuit.
	MaxCircuitNameBytes = maxNameBytes
	// MaxFloorBits bounds the security floor of registered circuits.
	MaxFloorBits = 256
	// CircuitLifetime is how long a circuit without jobs is kept after its last use.
	CircuitLifetime = 7 * 24 * time.Hour
	// FailureLifetime is how long a job that has ended without a proof protects its circuit from eviction.
	FailureLifetime = 10 * time.Minute
	// maxSuspectWorkers bounds the suspects of one job.
	maxSuspectWorkers = 1024
	// MaxFetched bounds the jobs of one NoteFetched.
	MaxFetched = 1024

	// circuitFreshMS is how long a new registration is expected to wait for its first job.
	circuitFreshMS = int64(10 * time.Minute / time.Millisecond)
	// defaultFloorBits is the floor, in conjectured bits, until an operator sets another floor.
	defaultFloorBits = 80
)

// Bounds of aggregations and histories. A place is an input or a node.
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

	maxNodes                = 2 * (MaxInputs + 1) // a lift or an adopt for each input and the head, the joins, and a seal
	maxTenantPositions      = 1 << 14             // of one tenant's live aggregations
	maxLiveAggregations     = 1024
	maxLivePositions        = 1 << 16
	maxFinishedAggregations = 4096
	maxFinishedPositions    = 1 << 20
	maxHistories            = 4096

	// maxPinned bounds the jobs that the state may have beyond the limits on live and on finished jobs.
	maxPinned = maxLivePositions + maxFinishedAggregations + maxHistories*(1+MaxEarlierHeads)
)

// Bounds of tenants and their usage.
const (
	// MaxWeight bounds the weight of a tenant.
	MaxWeight = 1000
	// MaxPriority bounds the priority of a job in both directions.
	MaxPriority = 1000
	// MaxDeleted bounds the jobs of one DeleteJobs.
	MaxDeleted = 1024
	// MaxUsageTimes bounds the tenants of one RecordUsage.
	MaxUsageTimes = 512
	// NodeProofBytes is reserved for the proof of a node until the node is submitted.
	NodeProofBytes = 512 << 10
	// HourlyUsage is how long usage is kept by the hour, and DailyUsage how long it is kept by the day.
	HourlyUsage, DailyUsage = 3 * 24 * time.Hour, 400 * 24 * time.Hour

	maxTenantSettings = 4096
	maxUsage          = 1 << 19
	trimBatches       = 1000 // in the limit on finished jobs

	// familyProofBytes is reserved for the proof of a job whose size is not known, and registeredProofBytes
	// if that job is of a registered circuit.
	familyProofBytes, registeredProofBytes = 1 << 20, 20<<20 + 1<<10
	// discardDelayMS is how long the voters may need to delete a witness that is due.
	discardDelayMS = int64(3 * time.Minute / time.Millisecond)
)

// Defaults of Configuration.
const (
	defaultJobsPerTenant = 1000
	defaultRetention     = 24 * time.Hour
	defaultPage          = 100
)

// expiredTokenRetentionMS is how long a token is still listed after it has expired.
const expiredTokenRetentionMS = int64(time.Hour / time.Millisecond)

// requestLifetimeMS is how long a request may be approved and used.
const requestLifetimeMS = int64(24 * time.Hour / time.Millisecond)
