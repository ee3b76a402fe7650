package receipts

import "time"

const (
	// receiptBuildBytes limits the name of a voter's build to what a command can carry.
	receiptBuildBytes = 128
	// replicateTimeout limits a call that stores a witness or a proof on another voter.
	replicateTimeout = 30 * time.Second
)
