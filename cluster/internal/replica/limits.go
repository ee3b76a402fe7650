package replica

import (
	"time"

	"rpp-node/prover/container"
)

const (
	// witnessBytes is the size of the largest witness.
	witnessBytes = 64 << 20
	// owedProofBytes is the disk space that is reserved for the proof of each accepted job.
	owedProofBytes = 1 << 20
	// owedRegisteredBytes replaces it for the job of a registered circuit.
	owedRegisteredBytes = container.MaxRegisteredBytes
	// replicateTimeout limits a call that stores a witness or a proof on another voter.
	replicateTimeout = 30 * time.Second
	// suspectPause is how long a node that has served wrong bytes is asked last.
	suspectPause = 10 * time.Minute
	// chunkTimeout limits the download of one chunk from one peer.
	chunkTimeout = 20 * time.Second
	// checkPause is the time between two integrity checks of all referenced artifacts.
	checkPause = time.Hour
	// repairPause is the time between two attempts to fetch missing artifacts.
	repairPause = 2 * time.Second
	// receiptBuildBytes limits the name of a voter's build to what a command can carry.
	receiptBuildBytes = 128
)
