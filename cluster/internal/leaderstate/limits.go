package leaderstate

import "time"

const (
	// maxDevices, maxResident and maxRates bound what a worker may announce.
	maxDevices  = 64
	maxResident = 1024
	maxRates    = 256
	// claimedRateMin and claimedThreadRateMax bound the rate, in cells a second and most for each thread,
	// that a device is taken to have by its worker's word; of threads claimedThreadsMax count.
	claimedRateMin       = 1e6
	claimedThreadRateMax = 100e6
	claimedThreadsMax    = 256
	// maxNameBytes and maxReasonBytes bound a worker's words.
	maxNameBytes   = 64
	maxReasonBytes = 4 << 10
	// feedersMax identities may feed one lease of an attached job.
	feedersMax = 16
	// auditsMax spoiled proofs may wait for the reference.
	auditsMax = 4
	// liveNodesMax bounds the live nodes of one aggregation, in place of the limits on live jobs.
	liveNodesMax = 64
	// receivedProofsMax proofs of one job are kept at most while it is disputed.
	receivedProofsMax = 4
	// SendQueueMax messages may wait for a worker's connection. One that is slower is
	// gone for us.
	SendQueueMax = 256
	// inlineWitnessBytes is the largest witness that travels with its grant.
	inlineWitnessBytes = 1 << 20
	// ProposeTimeout bounds one attempt to commit a command.
	ProposeTimeout = 5 * time.Second
	// proposeRetryDelay is what lies between two attempts.
	proposeRetryDelay = 100 * time.Millisecond
	// releaseRetryDelay is how long a release that was refused waits before it is proposed again.
	releaseRetryDelay = time.Second
	// usageInterval is how often device time is proposed.
	usageInterval = 10 * time.Second
	// tickIntervalMax is the longest time between two looks at the clock.
	tickIntervalMax = time.Second
)
