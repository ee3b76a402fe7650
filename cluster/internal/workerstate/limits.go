package workerstate

import (
	"time"

	"rpp-node/prover/engine/split"
)

const (
	// MaxWaiting bounds the parts (granted pieces of work) that wait for one device.
	MaxWaiting = 4
	// MaxReports and MaxReportBytes bound the reports that are kept until the leader acknowledges them. The oldest
	// report is dropped first, and the leader then treats its part as lost.
	MaxReports     = 16
	MaxReportBytes = 64 << 20
	// MaxLease, MinHeartbeat and MaxHeartbeat bound the lease duration and heartbeat interval that a leader may set.
	MaxLease     = time.Hour
	MinHeartbeat = 10 * time.Millisecond
	MaxHeartbeat = 30 * time.Second
	// MaxDevices bounds the devices of a worker.
	MaxDevices = 64

	// MaxReasonBytes bounds the reason in a report. It is below the leader's limit.
	MaxReasonBytes = 512

	// PeerTimeout is how long a worker in a split proof waits for a silent peer. A longer lease duration replaces it.
	PeerTimeout = 10 * time.Second
	// AnswerTimeout is how long a participant waits for another worker's answer before it goes on without that answer.
	AnswerTimeout = 2 * time.Second
	// GrantSkew is the usual limit on the time between the grants to the participants of one split proof. A helper
	// therefore waits for its coordinator's connection for the peer timeout plus GrantSkew.
	GrantSkew = time.Second

	// longPartTime is the predicted time above which a part counts as long. A long part does not overtake an earlier
	// short part whose inputs are still being downloaded.
	longPartTime = 10 * time.Second

	// maxPartSteps bounds the ended steps in a part's timeline, however long the part runs. It allows one step for each
	// entry in the journal (the list of results) of a split proof, and 64 steps for the stages of the proof.
	maxPartSteps = split.MaxEntries + 64
	// maxHeartbeatSteps bounds the ended steps in one heartbeat, which must stay small on a slow link.
	maxHeartbeatSteps = 256

	// maxUnansweredHeartbeats is how many heartbeats are remembered until the leader answers them.
	maxUnansweredHeartbeats = 64
	// WelcomeTimeout is how long a leader may take to answer Hello, the first message of a session.
	WelcomeTimeout = 3 * time.Second
	// reconnectDelayMin is the pause before the second attempt to open a session. It doubles with each further attempt,
	// up to ReconnectDelayMax. Jitter shortens each pause by up to half.
	reconnectDelayMin = 50 * time.Millisecond
	ReconnectDelayMax = time.Second
	// gpuPauseMin and gpuPauseMax bound the pause before a GPU that has failed is tested. The pause returns to
	// gpuPauseMin once the GPU has been in service for gpuTrustedAfter.
	gpuPauseMin     = 30 * time.Second
	gpuPauseMax     = 15 * time.Minute
	gpuTrustedAfter = 30 * time.Minute
	// ReportWait is how long a draining worker that has finished its parts waits for a leader.
	ReportWait = time.Minute
	// ReclaimMargin is how long before the announced shutdown of a spot instance an unfinished part is handed back.
	ReclaimMargin = 2 * time.Second
	// reclaimReviewInterval is how often a worker with a notice predicts again whether its waiting parts can finish.
	reclaimReviewInterval = time.Second
	// feedMeasureTime is how long a feed must have lasted before its rate is trusted, because a connection starts slowly.
	feedMeasureTime = 2 * time.Second
	// feedChunkBytes is the step in which the received bytes of a feed are counted (docs/formats/feed.md).
	feedChunkBytes = 1 << 20
	// restOfFeedMax keeps the prediction for a very slow feed from overflowing.
	restOfFeedMax = 365 * 24 * time.Hour
)
