package workerstate

import (
	"time"

	"rpp-node/prover/proving"
)

const (
	// MaxWaiting bounds the parts that wait for a device.
	MaxWaiting = 4
	// MaxReports and MaxReportBytes bound the reports that are kept until they are taken;
	// the oldest goes first. The leader notices that a part is gone.
	MaxReports     = 16
	MaxReportBytes = 64 << 20
	// MaxLease bounds what a leader may ask for; MinHeartbeat and MaxHeartbeat too.
	MaxLease     = time.Hour
	MinHeartbeat = 10 * time.Millisecond
	MaxHeartbeat = 30 * time.Second
	// MaxDevices bounds the devices of a worker.
	MaxDevices = 64

	// MaxReasonBytes bounds the reason in a report; a leader takes no longer one.
	MaxReasonBytes = 512

	// PeerTimeout is how long a worker of a group may be silent before another gives it up, unless a lease is longer.
	PeerTimeout = 10 * time.Second
	// AnswerTimeout is how long a participant waits for another worker's answer before it goes on without that answer.
	AnswerTimeout = 2 * time.Second
	// GrantSkew is the usual limit on the time between the grants of a group's seats. A helper waits for its coordinator's call
	// for that much longer than the coordinator tries.
	GrantSkew = time.Second

	// longPartTime is the predicted time above which a part does not overtake a short part.
	longPartTime = 10 * time.Second

	// maxPartSteps bounds the ended steps that a part keeps, however long it runs. It holds a full journal and the stages.
	maxPartSteps = proving.MaxEntries + 64
	// maxHeartbeatSteps bounds the ended steps in one heartbeat, which must stay small on a slow link.
	maxHeartbeatSteps = 256

	// maxUnansweredHeartbeats is how many heartbeats may wait for their renewal.
	maxUnansweredHeartbeats = 64
	// WelcomeTimeout is how long a leader may take to answer Hello.
	WelcomeTimeout = 3 * time.Second
	// reconnectDelayMin is the pause before the second attempt to open a session; each further one
	// doubles it up to ReconnectDelayMax, and half of each pause is chance.
	reconnectDelayMin = 50 * time.Millisecond
	ReconnectDelayMax = time.Second
	// gpuPauseMin and gpuPauseMax bound the pause before a GPU that has failed is tested. It is the shortest
	// again once the GPU has been in service for gpuTrustedAfter.
	gpuPauseMin     = 30 * time.Second
	gpuPauseMax     = 15 * time.Minute
	gpuTrustedAfter = 30 * time.Minute
	// ReportWait is how long a draining worker that has finished its parts waits for a leader.
	ReportWait = time.Minute
	// ReclaimMargin is how long before a reclaim a running part is handed back.
	ReclaimMargin = 2 * time.Second
)
