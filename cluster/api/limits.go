package api

import (
	"time"

	"rpp-node/cluster/internal/profiling"
	"rpp-node/prover/container"
)

// What a request may hold.
const (
	WitnessBytesMax      = 64 << 20
	ProofBytesMax        = 5 << 20
	CircuitBytesMax      = 64 << 20 // DefinitionBytesMax for a cluster that uses log version 6 or lower
	StatementBytesMax    = 4 << 20  // in the field statement
	ListCountMax         = 1000
	BundleCountMax       = 256
	AggregationInputsMax = 1024
	KeyGraceMax          = 7 * 24 * time.Hour
	DeadlineMax          = 366 * 24 * time.Hour
	PriorityMax          = 1000 // and its negative is the lowest priority

	// DefinitionBytesMax bounds the body of a definition together with its preprocessed values, in one request.
	// Larger values are sent in pieces.
	DefinitionBytesMax = 72 << 20

	valuesPieceBytesMax = 16 << 20 // fsm.PieceBytes

	// peerProofBytesMax bounds the proof files that nodes exchange. Those of registered circuits are the largest.
	peerProofBytesMax = container.MaxRegisteredBytes

	listCountDefault    = 100
	digestBytes         = 32
	seedBytes           = 32
	idempotencyBytesMax = 128
	nameBytesMax        = 64 // nodes, devices, families, variants, versions
	addressBytesMax     = 255
	textBytesMax        = 512 // reasons
	pageTokenBytesMax   = 256
	tokenBytesMax       = 4 << 10
	csrBytesMax         = 2 << 10
	gossipKeyBytes      = 32
	restoreBytesMax     = 1 << 30
	restoreChunkMax     = 1 << 20
	chunkIndexMax       = 1 << 14
	reportKeysMax       = 1024
	reasonCountMax      = 32
	gossipKeysMax       = 2
	deviceCountMax      = 64
	residentCountMax    = 1024
	fenceCountMax       = 1024
	familyCountMax      = 16
	variantCountMax     = 128
	stageCountMax       = 32
	rankCountMax        = 240 // scheduler.RanksMax, because a group also lists the seats that have left
	entryCountMax       = 4096
	shardCountMax       = 64
	underWayCountMax    = 1024 // a step for each shard of each participant
	laneCountMax        = 64
)

// deviceIDBytesMax holds the longest name of a node with the index of its last device.
const deviceIDBytesMax = nameBytesMax + len("/63")

// subjectBytesMax holds the longest subject of a quarantine, which is the name of a node with the UUID of its GPU.
const subjectBytesMax = nameBytesMax + len("/GPU-00000000-0000-0000-0000-000000000000")

// activityWindowMax is timeline.StreamWindow, which a client must not link.
const activityWindowMax = 15 * time.Minute

// TokenLifetimeMax is how long a join token can be good for.
const TokenLifetimeMax = 24 * time.Hour

// What a body may be, message and envelope. JSON writes bytes in base64.
const (
	bodyOverheadBytes = 64 << 10
	smallBodyMax      = 64 << 10
	witnessBodyMax    = WitnessBytesMax + bodyOverheadBytes
	circuitBodyMax    = DefinitionBytesMax + bodyOverheadBytes
	proofBodyMax      = ProofBytesMax + bodyOverheadBytes
	peerProofBodyMax  = peerProofBytesMax + bodyOverheadBytes
	reportBodyMax     = 128 << 10
	restoreBodyMax    = restoreChunkMax + bodyOverheadBytes // a message
	pieceBodyMax      = 256<<10 + bodyOverheadBytes
	profileBodyMax    = profiling.MaxBytes + bodyOverheadBytes
	journalBytesMax   = 1 << 20

	valuesPieceBodyMax = valuesPieceBytesMax + bodyOverheadBytes
	aggregationBodyMax = 128 << 10
)

// How much may go on at once, by class, for each role.
const (
	smallSlots, smallSlotsPerCaller   = 1024, 256
	joinSlots                         = 16
	largeSlots, largeSlotsPerCaller   = 32, 8
	peerSlots, peerSlotsPerCaller     = 64, 32
	streamSlots, streamSlotsPerCaller = 1024, 64
	reportSlots, reportSlotsPerCaller = 1024, 8
	pageSlots, pageSlotsPerCaller     = 128, 32

	// Bodies are counted as they arrive. A message costs about four times its body while
	// it is decoded (a doubling buffer, then the message itself), so 128 MiB of bodies
	// are half a GiB of memory.
	smallBodyBytes = 16 << 20
	largeBodyBytes = 128 << 20
	peerBodyBytes  = 128 << 20

	// pooledBytesMax of buffers wait for further bodies, each for at most pooledBufferTTL. The largest witness needs 86 MiB.
	pooledBytesMax  = 96 << 20
	pooledBufferTTL = time.Minute

	// overloadRetry is when a refused caller should try again; electionRetry when there
	// may be a leader.
	overloadRetry = time.Second
	electionRetry = 200 * time.Millisecond
)

// How many calls that only add an audit record may be made at once, and how often after that.
const (
	recordsPerCaller, recordIntervalOfCaller = 100, time.Minute
	recordsPerTenant, recordIntervalOfTenant = 1000, 5 * time.Second
	cancelInterval                           = time.Second
	registerInterval                         = 100 * time.Millisecond // some programs register a new circuit for every proof
	aggregateInterval                        = 100 * time.Millisecond
)

// uploadStepBytes of a body must arrive within each readTimeout.
const uploadStepBytes = 64 << 10

// Transfers over slow links.
const (
	// frameBytes is the size of an HTTP/2 frame on a link that may be slow. It must arrive well within readTimeout.
	frameBytes = 32 << 10
	// nodeFrameBytes replaces it in answers to nodes, which adapt the size of their messages to the link.
	nodeFrameBytes = 512 << 10
	// An upload uses full frames once it has exceeded fastLinkRate, in bytes a second. bufferedBytesMax of a user's
	// upload may not have arrived yet, so they do not count.
	fastLinkRate     = 4 << 20
	bufferedBytesMax = 4 << 20
	// progressInterval is the least time between two reports on the arrival of a body.
	progressInterval = 100 * time.Millisecond
)

// How long things may take. The time of a call starts when its request has arrived.
const (
	smallTimeout    = 30 * time.Second
	largeTimeout    = 2 * time.Minute  // parses and replicates up to 72 MiB
	longWaitTimeout = 10 * time.Minute // waits for other nodes on purpose

	// readTimeout is for each step of a body.
	readTimeout = 15 * time.Second
	// writeTimeout is for each piece of an answer.
	writeTimeout = 30 * time.Second
)

// A call that is passed on.
const (
	chainBytesMax       = 12 << 10
	chainLengthMax      = 6 // a leaf, its issuers
	certificateBytesMax = 2 << 10
	originBytesMax      = 64

	// leaderCheckInterval is how often a passed-on call makes sure that its leader leads.
	leaderCheckInterval = 100 * time.Millisecond
	// formerLeaderGrace is how long a former leader may still answer a forwarded call that cannot be repeated.
	// The answer to a transfer of leadership always comes after the change.
	formerLeaderGrace = 3 * time.Second
)

// The client.
const (
	backoffMin = 25 * time.Millisecond
	backoffMax = 2 * time.Second
	// stallLimitDefault is the StallLimit of a call that has neither another limit nor a deadline.
	stallLimitDefault = 30 * time.Second
	// attemptTimeoutMin lets the last attempt before a StallLimit get an answer, which says more than a timeout.
	attemptTimeoutMin = 2 * time.Second
)
