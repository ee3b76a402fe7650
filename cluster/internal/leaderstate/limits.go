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
	// OutgoingCount messages may wait for a worker's connection. One that is slower is
	// gone for us.
	OutgoingCount = 256
	// inlineWitnessBytes is the largest witness that travels with its grant.
	inlineWitnessBytes = 1 << 20
	// ProposeTimeout bounds one attempt to commit a command.
	ProposeTimeout = 5 * time.Second
	// proposePause is what lies between two attempts.
	proposePause = 100 * time.Millisecond
	// refusedPause is how long a release that was refused waits before it is proposed again.
	refusedPause = time.Second
	// usageEvery is how often device time is proposed.
	usageEvery = 10 * time.Second
	// tickMost is the longest time between two looks at the clock.
	tickMost = time.Second
)
