package replica

import (
	"time"

	"rpp-node/store/artifact"
)

const (
	// witnessBytes is the size of the largest witness, or blob of a registered circuit.
	witnessBytes = artifact.MaxWitnessBytes
	// smallProofBytes is the disk space that a further job needs at least.
	smallProofBytes = 1 << 20
	// defaultShare is the part of its own and the free space that a tenant may use by default.
	// soleTenantShare replaces it while the cluster has no other tenant.
	defaultShare, soleTenantShare = 0.5, 0.9
	// noQuotaBytes is a quota of artifacts that no disk reaches.
	noQuotaBytes = 1 << 60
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
