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
	// replicateTimeout is how long a call that stores a witness, a circuit or a proof on another voter may make no progress.
	replicateTimeout = 30 * time.Second
	// suspectPause is how long a node that has served wrong bytes, or has not answered, is asked last.
	suspectPause = 10 * time.Minute
	// chunkTimeout is how long the download of a chunk may make no progress, and how long the smallest piece of a
	// key may take.
	chunkTimeout = 20 * time.Second
	// relayTimeout replaces chunkTimeout for a piece on behalf of a worker, which leaves time to ask other voters.
	relayTimeout = chunkTimeout / 4
	// checkPass is the time in which the check reads all referenced artifacts, one of checkSectors in each step.
	checkPass, checkSectors = 24 * time.Hour, 24 * 60
	// A step continues with up to stepSectorsMax sectors until it has read smallStepBytes. A small store is therefore
	// checked every hour.
	stepSectorsMax, smallStepBytes = 24, 4 << 20
	// checkBytesPerSecond is an eighth of a basic cloud volume. A store of over 1.3 TiB takes longer than checkPass.
	checkBytesPerSecond = 16 << 20
	// leastReadBytes is what a short read counts, which bounds the check to 128 reads a second.
	leastReadBytes = 128 << 10
	// reviewPause is the time between two reviews of the charges, and reviewBatch is how many charges one lock covers.
	reviewPause, reviewBatch = 15 * time.Second, 4096
	// repairPause is the time between two attempts to fetch missing artifacts.
	repairPause = 2 * time.Second
	// lostPause is the time between two attempts to fetch an artifact that no voter had.
	lostPause = 30 * time.Second
	// repairStreams is the number of artifacts that a voter fetches at once.
	repairStreams = 4
	// repairBatch limits one round of repair, so that a long round does not work from an old list.
	repairBatch = 1024
	// lostBatch limits a round that also tries the artifacts that no voter had.
	lostBatch = 64
	// overdueAfter is how long a voter may lack a new artifact before its health says so.
	overdueAfter = 10 * time.Second
	// countWaitMax is how long a count waits for the repair, and countPause the time between two looks.
	countWaitMax, countPause = 5 * time.Second, 50 * time.Millisecond
	// eventBuffer is the number of events that may wait before the inventory must read the whole state again.
	eventBuffer = 4096
	// receiptBuildBytes limits the name of a voter's build to what a command can carry.
	receiptBuildBytes = 128
)
