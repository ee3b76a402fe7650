package api

import (
	"time"

	"rpp-node/cluster/internal/profiling"
	"rpp-node/prover/definition/container"
)

// This file collects the API's limits and timeouts, for both the Server and the Client.

// Limits on the fields of a request.
const (
	WitnessBytesMax        = 64 << 20
	ProofBytesMax          = 5 << 20
	ItemsFilesMax          = 4096
	StatementBytesMax      = 4 << 20 // the field statement of a submission
	ListCountMax           = 1000
	IdempotencyKeyBytesMax = 128
	BundleCountMax         = 256
	AggregationInputsMax   = 1024
	KeyGraceMax            = 7 * 24 * time.Hour
	DeadlineMax            = 366 * 24 * time.Hour
	PriorityMax            = 1000 // the lowest priority is -PriorityMax

	// DefinitionBytesMax bounds the body of a definition together with its preprocessed values, in one request.
	// Larger values are sent in pieces.
	DefinitionBytesMax = 72 << 20

	valuesPieceBytesMax = 16 << 20 // equals fsm.PieceBytes

	// peerProofBytesMax bounds the proof files that nodes exchange. Those of registered circuits are the largest.
	peerProofBytesMax = container.MaxRegisteredBytes

	listCountDefault       = 100
	digestBytes            = 32
	seedBytes              = 32
	nameBytesMax           = 64 // nodes, devices, families, variants, versions
	addressBytesMax        = 255
	textBytesMax           = 512 // free texts, such as reasons
	pageTokenBytesMax      = 256
	tokenBytesMax          = 4 << 10
	csrBytesMax            = 2 << 10
	gossipKeyBytes         = 32
	restoreBytesMax        = 1 << 30
	restoreChunkMax        = 1 << 20
	chunkIndexMax          = 1 << 14
	reportKeysMax          = 1024
	reasonCountMax         = 32
	gossipKeysMax          = 2
	deviceCountMax         = 64
	residentCountMax       = 1024 // parts (a device's work on a job) that a worker reports in one list
	fenceCountMax          = 1024 // leases that wait for one device; a fence identifies a lease
	familyCountMax         = 16
	variantCountMax        = 128
	stageCountMax          = 32
	rankCountMax           = 240  // equals scheduler.RanksMax; a group also lists the participants that have left
	entryCountMax          = 4096 // entries of a journal (a split proof's record of results), and ended steps in a heartbeat
	shardCountMax          = 64
	underWayCountMax       = 1024 // steps in progress: one for each shard of each participant
	activityDeviceCountMax = 64   // devices in one GetActivity request
)

// deviceIDBytesMax holds the longest name of a node with the index of its last device.
const deviceIDBytesMax = nameBytesMax + len("/63")

// subjectBytesMax holds the longest subject of a quarantine, which is the name of a node with the UUID of its GPU.
const subjectBytesMax = nameBytesMax + len("/GPU-00000000-0000-0000-0000-000000000000")

// activityWindowMax equals timeline.StreamWindow. It is repeated here so that clients do not link that package.
const activityWindowMax = 15 * time.Minute

// TokenLifetimeMax is the longest validity of a single-use join token.
const TokenLifetimeMax = 24 * time.Hour

// Limits on a body in bytes, including the message's other fields and its envelope. JSON bodies may be larger (see
// route.bodyLimit).
const (
	bodyOverheadBytes = 64 << 10
	smallBodyMax      = 64 << 10
	witnessBodyMax    = WitnessBytesMax + bodyOverheadBytes
	circuitBodyMax    = DefinitionBytesMax + bodyOverheadBytes
	proofBodyMax      = ProofBytesMax + bodyOverheadBytes
	peerProofBodyMax  = peerProofBytesMax + bodyOverheadBytes
	reportBodyMax     = 128 << 10
	restoreBodyMax    = restoreChunkMax + bodyOverheadBytes // for each message of the stream
	profileBodyMax    = profiling.MaxBytes + bodyOverheadBytes
	journalBytesMax   = 1 << 20
	chunkBodyMax      = 1<<20 + bodyOverheadBytes // for artifact.ChunkBytes

	valuesPieceBodyMax = valuesPieceBytesMax + bodyOverheadBytes
	aggregationBodyMax = 128 << 10
)

// Limits on concurrent calls, for each callClass and role (see admission). A call in progress holds one slot.
const (
	smallSlots, smallSlotsPerCaller   = 1024, 256
	joinSlots                         = 16
	largeSlots, largeSlotsPerCaller   = 32, 8
	peerSlots, peerSlotsPerCaller     = 64, 32
	streamSlots, streamSlotsPerCaller = 1024, 64
	reportSlots, reportSlotsPerCaller = 1024, 8
	pageSlots, pageSlotsPerCaller     = 128, 32

	// workerStreamSlots lets every worker of the largest cluster open a session while its broken session still has a slot.
	workerStreamSlots = 2 * streamSlots

	// Bodies are counted as they arrive. Large bodies may count several times (see admission.weigh).
	smallBodyBytes = 16 << 20
	largeBodyBytes = 128 << 20
	peerBodyBytes  = 128 << 20

	// A bufferPool keeps at most pooledBytesMax of idle buffers, each for at most pooledBufferTTL. Reading the largest
	// witness needs 86 MiB of buffers.
	pooledBytesMax  = 96 << 20
	pooledBufferTTL = time.Minute

	// These are the budgets of ReserveAnswer: for users, for the answers to nodes' reports, and for other answers to nodes.
	// A smaller answer than reservedAnswerBytesMin is bounded by the slots alone.
	userAnswerBytes, userAnswerSpareBytes = 80 << 20, 16 << 20
	reportAnswerBytes                     = 8 << 20
	nodeAnswerBytes, nodeAnswerSpareBytes = 24 << 20, 8 << 20
	reservedAnswerBytesMin                = 32 << 10
	// answerWaitMax is well below stallLimitDefault, so a client gets an error that it may retry instead of silence.
	answerWaitMax = 10 * time.Second

	// These bound the proofs and the grants that travel in fragments between the leader and all its workers.
	transferBytes, transferSpareBytes = 48 << 20, 16 << 20

	// While the node is short of memory, users' large bodies and their answers count so many times.
	shortBodyFactor, shortAnswerFactor = 2, 3

	// These are the delays that an error recommends before a retry, after an overload and when there is no leader.
	overloadRetry = time.Second
	electionRetry = 200 * time.Millisecond
)

// Rates of the calls that add an audit record (see auditRateLimiter). The counts are bursts. After a burst, one call is
// allowed in each interval.
const (
	recordsPerCaller, recordIntervalOfCaller = 100, time.Minute
	recordsPerTenant, recordIntervalOfTenant = 1000, 5 * time.Second

	// These intervals apply to cancellations and removals, to registrations of circuits and to aggregations, in that
	// order, each with a burst of recordsPerTenant.
	cancelInterval    = time.Second
	registerInterval  = 100 * time.Millisecond // some programs register a new circuit for every proof
	aggregateInterval = 100 * time.Millisecond
)

// uploadStepBytes sets the minimum upload rate of a unary call that is not forwarded. That many bytes of its body must
// arrive within each readTimeout.
const uploadStepBytes = 64 << 10

// Transfers over slow links.
const (
	// frameBytes is the size of an HTTP/2 frame on a link that may be slow. It must arrive well within readTimeout.
	frameBytes = 32 << 10
	// nodeFrameBytes replaces frameBytes in answers to nodes, which adapt the size of their messages to the link.
	nodeFrameBytes = 512 << 10
	// An upload uses frames larger than frameBytes while its average rate exceeds fastLinkRate, in bytes a second. The
	// last bufferedBytesMax that were sent may still be in buffers, so they do not count towards that rate.
	fastLinkRate     = 4 << 20
	bufferedBytesMax = 4 << 20
	// progressInterval is the least time between two reports on the arrival of a body.
	progressInterval = 100 * time.Millisecond
)

// Timeouts of the server. The timeout of a call starts when its whole request has arrived.
const (
	smallTimeout    = 30 * time.Second
	largeTimeout    = 2 * time.Minute  // parses and stores up to 72 MiB
	longWaitTimeout = 10 * time.Minute // for slow calls, such as those that wait for other nodes

	// readTimeout applies to each uploadStepBytes of a request body.
	readTimeout = 15 * time.Second
	// writeTimeout applies to each write of a response.
	writeTimeout = 30 * time.Second
)

// Limits and intervals for calls that a voter forwards to the leader.
const (
	chainBytesMax       = 12 << 10
	chainLengthMax      = 6 // the caller's certificate and its issuers
	certificateBytesMax = 2 << 10
	originBytesMax      = 64

	// leaderCheckInterval is how often a forwarded call checks whether the leader has changed.
	leaderCheckInterval = 100 * time.Millisecond
	// formerLeaderGrace is how long a former leader may still answer a forwarded call that is hard to repeat. For
	// example, the answer to a successful transfer of leadership comes after the leader has changed.
	formerLeaderGrace = 3 * time.Second
)

// Retry timing of a Client.
const (
	backoffMin = 25 * time.Millisecond
	backoffMax = 2 * time.Second
	// stallLimitDefault is the default of ClientConfig.StallLimit, and of the time for which Client.Stream retries.
	stallLimitDefault = 30 * time.Second
	// attemptTimeoutMin gives the last attempt before a StallLimit enough time to get the node's error, which is more
	// informative than a timeout.
	attemptTimeoutMin = 2 * time.Second
)

// Limits of a Client with ClientConfig.Queue. They stay below the limits for one caller, because a node frees a slot only
// after it has answered, and because the caller may have other streams and processes.
const (
	queuedSmallSlots    = smallSlotsPerCaller / 4
	queuedUploadSlots   = largeSlotsPerCaller / 2
	queuedDownloadSlots = largeSlotsPerCaller / 2 // Large proofs share the slots of uploads.
	queuedWatchSlots    = streamSlotsPerCaller - 16

	// ownLimitWaitMax is how long a call waits for the other processes of its caller or tenant, before that wait begins to
	// count against its limits. ownLimitPause replaces overloadRetry during that time.
	ownLimitWaitMax = longWaitTimeout
	ownLimitPause   = 200 * time.Millisecond

	// A job without a stream is polled. The pause is pollPausePerJob for each such job, but at least pollPauseMin.
	pollPauseMin    = 500 * time.Millisecond
	pollPausePerJob = 10 * time.Millisecond
)

// Timing of a Client with ClientConfig.Failover.
const (
	// checkNodeAfter is how long an attempt waits before its node is checked. The result holds for checkNodeInterval.
	checkNodeAfter    = time.Second
	checkNodeInterval = 5 * time.Second
	// slowNodeDelay is how much later than another node a node may answer that check.
	slowNodeDelay = 2 * time.Second
)
