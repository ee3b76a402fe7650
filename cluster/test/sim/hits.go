package sim

// hit is something that a run can do to the cluster, or meet in it. Every one must happen
// in a full gate: a fault that is never injected, or a path that is never taken, is not
// tested.
type hit int

// Faults.
const (
	faultLoss hit = iota
	faultDuplicate
	faultCrash
	faultPowerLoss
	faultWorkerCrash
	faultPause
	faultPartition
	faultOneWay
	faultWorkersCut
	faultDiskFull
	faultBitFlip
	faultDiskStall
	faultSlowDevice
	faultCrashedDevice
	faultMemory
	faultHang
	faultWrongProof
	faultLie
	faultCallsInvalid
	faultOtherBuild
	faultDrain
	faultReclaim
	faultLift
	faultTransfer
	faultFreeze
	faultFalseRow
	faultDiskHang
	faultClockForward
	faultClockBack
	faultChurn
	faultQuarantine
	faultWrongResult
	faultClaim
	faultUnanswered

	seenElection
	seenTornLog
	seenConflict
	seenSnapshot
	seenInstall
	seenUncertain
	seenCorrupt
	seenRefetch
	seenRejection
	seenReference
	seenLie
	seenWithdrawn
	seenExpired
	seenRepeatedReport
	seenStaleReport
	seenSteal
	seenHedge
	seenRepeat
	seenAdopted
	seenCancel
	seenRevived
	seenQuarantine
	seenClosed
	seenRefusal
	seenSplit
	seenTakeOver
	seenUnreached
	seenBlame
	seenHungLeader
	seenRetired
	seenRead
	seenAccusation

	// Only runs with Seams.Circuits meet the following.
	seenRegistration
	seenEviction
	seenCircuitExpired
	seenCircuitRemoved
	seenCircuitRefusal
	seenCircuitReleased

	// Only runs with Seams.Attached meet the following.
	seenAttachedReleased
	seenReleasedAlone
	seenSecondFeed
	seenFedInherited
	seenFeedBroken
	seenFeedFailed
	seenCallerLost
	seenCallerAbsent
	seenCallerReturned

	// Only runs with Seams.Aggregates meet the following.
	seenAggregationReleased
	seenAggregationFailed
	seenAggregationInherited
	seenNodeReused
	seenDisagreement
	seenHeadAdvanced
	seenHistoryBusy
	seenRepeatedAppend
	seenHistoryRemoved
	seenJobForgotten
	seenPinned

	// Runs with Seams.Mixed must meet the following.
	seenPause
	seenPreemption
	seenOverload

	// Only runs with Seams.Groups meet the following.
	seenLargeGroup
	seenOversizedGroup
	seenTooLarge
	seenHold
	seenBackfill
	seenHelperLost
	seenTracesPassed
	seenOutvoted
	seenOversizedTakeOver
	seenTooFew
	seenKeptTraces
	seenPeersCut
	seenDeviceHung
	seenOutage
	seenShardHedged
	seenJoin
	seenShardMoved
	seenLongLastStep
	seenLostTraces
	seenGPUGrant
	seenFrugal

	// Only runs with Seams.Hiding meet the following.
	seenFailedCheck
	seenSuspectsInherited
	hitsCount

	faultsCount = seenElection // what comes before is injected
)

var hitNames = [hitsCount]string{
	faultLoss: "messages lost", faultDuplicate: "messages doubled", faultCrash: "voters crashed",
	faultPowerLoss: "power lost everywhere", faultWorkerCrash: "workers crashed", faultPause: "processes paused",
	faultPartition: "voters partitioned", faultOneWay: "links cut one way", faultWorkersCut: "workers cut off",
	faultDiskFull: "disks full", faultBitFlip: "bits flipped", faultDiskStall: "disks stalled", faultSlowDevice: "devices slowed",
	faultCrashedDevice: "devices crashed", faultMemory: "devices out of memory", faultHang: "devices hung",
	faultWrongProof: "false proofs", faultLie: "lies about a digest", faultCallsInvalid: "good witnesses called invalid",
	faultOtherBuild: "proofs of another build", faultDrain: "drains", faultReclaim: "reclaims", faultLift: "quarantines lifted",
	faultTransfer: "leadership transferred", faultFreeze: "families frozen", faultFalseRow: "false rows of helpers",
	faultDiskHang: "disks hung", faultClockForward: "clocks set forward", faultClockBack: "clocks set back",
	faultChurn: "workers replaced", faultQuarantine: "quarantines by an operator", faultWrongResult: "results found wrong",
	faultClaim: "false claims to jobs", faultUnanswered: "answers to proposals lost",

	seenElection: "elections", seenTornLog: "entries lost in a crash", seenConflict: "conflicting entries dropped",
	seenSnapshot: "snapshots", seenInstall: "snapshots installed", seenUncertain: "proposals without an answer",
	seenCorrupt: "corrupt artifacts set aside", seenRefetch: "artifacts fetched again", seenRejection: "proofs rejected",
	seenReference: "references", seenLie: "reports refused for a lie",
	seenWithdrawn: "grants withdrawn", seenExpired: "leases expired at the worker", seenRepeatedReport: "reports repeated under a new fence",
	seenStaleReport: "stale reports", seenSteal: "steals", seenHedge: "hedges", seenRepeat: "jobs repeated on two devices",
	seenAdopted: "parts kept across sessions", seenCancel: "cancels", seenRevived: "jobs revived",
	seenQuarantine: "quarantines", seenClosed: "intakes closed", seenRefusal: "submits refused",
	seenSplit: "proofs split", seenTakeOver: "coordinators replaced", seenUnreached: "helpers not reached", seenBlame: "helpers blamed",
	seenHungLeader: "leaders that stepped down for their disk", seenRetired: "pool workers retired",
	seenRead: "rights to a witness checked", seenAccusation: "devices accused by their worker",

	seenRegistration: "circuits registered", seenEviction: "circuits evicted", seenCircuitExpired: "circuits expired",
	seenCircuitRemoved: "circuits removed", seenCircuitRefusal: "registrations refused at the quota", seenCircuitReleased: "proofs of registered circuits",

	seenAttachedReleased: "proofs of attached jobs", seenReleasedAlone: "attached jobs released without their caller", seenSecondFeed: "jobs fed twice",
	seenFedInherited: "fed parts announced to a new leader", seenFeedBroken: "feeds broken", seenFeedFailed: "failed feeds reported",
	seenCallerLost: "callers lost", seenCallerAbsent: "jobs failed for an absent caller", seenCallerReturned: "jobs submitted again by a returned caller",

	seenAggregationReleased: "aggregations released", seenAggregationFailed: "aggregations failed or cancelled",
	seenAggregationInherited: "nodes submitted by a later leader", seenNodeReused: "released nodes reused",
	seenDisagreement: "children refused by a node", seenHeadAdvanced: "heads advanced",
	seenHistoryBusy: "appends refused for a busy history", seenRepeatedAppend: "released appends repeated",
	seenHistoryRemoved: "histories removed", seenJobForgotten: "jobs forgotten",
	seenPinned: "needed jobs kept beyond the retention",

	seenPause: "parts paused", seenPreemption: "parts killed for consensus jobs", seenOverload: "submits refused as overload",

	seenLargeGroup: "groups of more than eight", seenOversizedGroup: "oversized jobs split while others wait",
	seenOversizedTakeOver: "coordinators of oversized jobs replaced", seenTooLarge: "jobs too large for any group",
	seenHold: "audits with a forming group", seenBackfill: "short jobs on held devices", seenHelperLost: "helpers lost",
	seenTooFew: "groups left with too little memory", seenTracesPassed: "traces passed to a helper",
	seenKeptTraces: "traces kept for the next coordinator", seenOutvoted: "liars outvoted without a voter",
	seenPeersCut: "links between workers cut", seenDeviceHung: "participants hung", seenOutage: "outages of all voters during a split",
	seenShardHedged: "shards of late helpers computed again", seenJoin: "participants added to running proofs", seenShardMoved: "shards moved to newcomers",
	seenLongLastStep: "long steps that a takeover waits for", seenLostTraces: "helpers killed with their traces",
	seenGPUGrant: "parts granted to GPUs", seenFrugal: "frugal proofs",
	seenFailedCheck: "failed checks of hiding splits", seenSuspectsInherited: "suspects read from the replicated state",
}

func (h hit) String() string { return hitNames[h] }
