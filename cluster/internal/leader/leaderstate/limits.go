package leaderstate

import "time"

const (
	// maxDevices, maxResident and maxRates bound the devices, the parts (leases held) and the speeds per device that a
	// worker may list in a message.
	maxDevices  = 64
	maxResident = 1024
	maxRates    = 256
	// A device's self-reported speed, in trace cells per second, is clamped to at least claimedRateMin, and to at most
	// claimedThreadRateMax for each of up to claimedThreadsMax threads.
	claimedRateMin       = 1e6
	claimedThreadRateMax = 100e6
	claimedThreadsMax    = 256
	// maxNameBytes and maxReasonBytes bound strings such as the code and the reason in a worker's report.
	maxNameBytes   = 64
	maxReasonBytes = 4 << 10
	// feedersMax is the number of clients that may send a job's witness directly to a worker (attached.go).
	feedersMax = 16
	// auditsMax is the number of invalid proofs that may wait for the reference prover to find the faulty device
	// (audit.go).
	auditsMax = 4
	// liveNodesMax bounds the unfinished jobs of one aggregation's tree (aggregate.go), in place of the limits
	// on live jobs.
	liveNodesMax = 64
	// receivedProofsMax is the number of different proofs of one job that are kept until the scheduler chooses one.
	receivedProofsMax = 4
	// HeldProofBytesMax bounds the proofs that wait for their receipts in memory. Further proofs wait on the disk.
	HeldProofBytesMax = 32 << 20
	// SendQueueMax is the number of messages that may wait for a worker's connection. A worker that falls further
	// behind is treated as disconnected.
	SendQueueMax = 256
	// inlineWitnessBytes is the size of the largest witness that is sent inside a grant.
	inlineWitnessBytes = 1 << 20
	// ProposeTimeout bounds one attempt to commit a command.
	ProposeTimeout = 5 * time.Second
	// proposeRetryDelay is the delay between two attempts to commit a command.
	proposeRetryDelay = 100 * time.Millisecond
	// releaseRetryDelay is the delay before a ReleaseJob command that the state machine refused is reconsidered.
	releaseRetryDelay = time.Second
	// usageInterval is how often the tenants' device time is proposed to the log.
	usageInterval = 10 * time.Second
	// usageIntervalMin replaces usageInterval when a job has ended.
	usageIntervalMin = time.Second
	// tickIntervalMax is the longest delay that Term.Effects allows before the next Tick.
	tickIntervalMax = time.Second
)
