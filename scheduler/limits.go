package scheduler

import (
	"strings"
	"time"
)

// These limits bound the memory and the work of one scheduler. An event's input beyond a limit is normally truncated or
// ignored instead of causing an error.
const (
	// jobsMax bounds Config.JobsMax. Admission enforces that limit, so an accepted job is never dropped.
	jobsMax             = 1_000_000
	queueDepthMax       = 16 // bounds Config.QueueDepth, the leases of one device
	workersMax          = 1024
	devicesPerWorkerMax = 64
	residentsMax        = 256    // parts from an earlier session that a worker may announce when it connects
	rateKeysMax         = 1024   // kinds of job (Job.RateKey) whose speeds are tracked
	disputesMax         = 256    // open disputes, in which a voter's reference proof decides about a job
	quarantinesMax      = 65_536 // quarantined devices, workers and specs, counted separately
	decisionsMax        = 65_536 // bounds Config.DecisionsMax

	invalidReportsMax   = 4    // recorded reports that one job's witness is invalid
	avoidedMax          = 8    // devices that one job avoids because it has failed on them
	holdersMax          = 8    // remembered former lease holders of one job, whose work may be adopted when they reconnect
	failedWorkersMax    = 100  // remembered workers on which one job crashed or ran out of time
	resultsMax          = 4    // remembered proof digests of one job
	reasonBytesMax      = 256  // length of a reason that a worker or voter sends
	waitSamplesMax      = 512  // queue waits per job class from which quantiles are computed
	strandedFailuresMax = 1024 // jobs without a suitable device that one check fails; each failure is a Raft command
	searchedJobsMax     = 256  // jobs of one flow that one step searches for a job that suits an idle device
	flowsTriedMax       = 64   // flows (queues of similar jobs) that one step fails to place before it stops, if no device is idle

	wallSlack   = 2 * time.Second      // tolerance between a worker's and the leader's measurement of a run time
	durationMax = 365 * 24 * time.Hour // bounds predicted and reported durations
	rateMax     = 1e15                 // trace cells per second, or bytes per second for a link
	cellsMax    = 1 << 46              // trace cells of one job; about 2,000 CPU hours
)

// ParticipantsMax bounds the devices that share one proof at a time.
const ParticipantsMax = 16

// RanksMax bounds the participants that a group has over its lifetime, including those that have left, because a rank
// (a participant's index) is never reused.
const RanksMax = 240

// AuditCellsMax is the size, in trace cells, of the largest split proof that a voter repeats to find the participant
// whose result was wrong.
const AuditCellsMax = 1 << 26

// truncateReason cuts a text from another node to at most reasonBytesMax bytes, without leaving a partial character.
func truncateReason(reason string) string {
	if len(reason) > reasonBytesMax {
		return strings.ToValidUTF8(reason[:reasonBytesMax], "")
	}
	return reason
}
