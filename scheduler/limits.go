package scheduler

import (
	"strings"
	"time"
)

// What one scheduler holds at most. Beyond a limit input is cut or ignored, never an error:
// whoever sends that much is not one of ours.
const (
	// jobsMax bounds Config.JobsMax. Accepted jobs are never dropped: admission bounds them.
	jobsMax             = 1_000_000
	queueDepthMax       = 16
	workersMax          = 1024
	devicesPerWorkerMax = 64
	residentsMax        = 256 // of one Hello
	rateKeysMax         = 1024
	disputesMax         = 256
	quarantinesMax      = 65_536 // of devices, workers and specs, each
	decisionsMax        = 65_536

	invalidReportsMax   = 4    // times that devices call a witness invalid
	avoidedMax          = 8    // devices that a job would rather not meet again
	holdersMax          = 8    // former holders of a job that may bring it back
	failedWorkersMax    = 100  // workers on which a job crashed
	resultsMax          = 4    // digests kept of one job
	reasonBytesMax      = 256  // of what workers and voters say
	waitSamplesMax      = 512  // waits per class behind the quantiles
	strandedFailuresMax = 1024 // stranded jobs that one survey fails: each is a command of the log
	flowsTriedMax       = 64   // flows that one step tries to place in vain while no device is idle

	wallSlack   = 2 * time.Second // between what a worker and we say that a part took
	durationMax = 365 * 24 * time.Hour
	rateMax     = 1e15    // cells a second
	cellsMax    = 1 << 46 // about 2,000 CPU hours
)

// ParticipantsMax bounds the devices that share one proof at a time.
const ParticipantsMax = 16

// RanksMax bounds the seats of an open group, including those that have left. A position is never used again.
const RanksMax = 240

// AuditCellsMax is the most work that a voter repeats to find the wrong participant of a split.
const AuditCellsMax = 1 << 26

// truncateReason bounds what somebody else wrote.
func truncateReason(reason string) string {
	if len(reason) > reasonBytesMax {
		return strings.ToValidUTF8(reason[:reasonBytesMax], "")
	}
	return reason
}
