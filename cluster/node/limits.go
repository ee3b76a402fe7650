package node

import "time"

const (
	maxMembershipBytes = 64 << 10
	maxGossipKeysBytes = 1 << 10
	// witnessBytes is the largest witness.
	witnessBytes = 64 << 20

	// receiptBuildBytes bounds the name of a voter's build: what a command can carry.
	receiptBuildBytes = 128

	// joinPatience is how long a newcomer asks again that was not answered, joinPause what
	// lies between two tries, more or less.
	joinPatience = 20 * time.Second
	joinPause    = 200 * time.Millisecond

	// owedProofBytes is the space that is kept for the proof of each accepted job.
	owedProofBytes = 1 << 20
	// replicateTimeout bounds the storing of a witness on a quorum.
	replicateTimeout = 30 * time.Second
	// wrongBytesPause is how long a node is asked last that has served wrong bytes.
	wrongBytesPause = 10 * time.Minute
	// chunkTimeout bounds one chunk from one peer.
	chunkTimeout = 20 * time.Second
	// keyPullTimeout is how long a leader asks others for a key before it derives it.
	// Who has it may have just died, and clients wait.
	keyPullTimeout = 700 * time.Millisecond
	// applyTimeout bounds a command of an API call.
	applyTimeout = 10 * time.Second

	// reportPause lies between two reports to the leader; statusPause between two looks at
	// the own figures.
	reportPause = 2 * time.Second
	statusPause = time.Second
	// digestPause lies between two digests of the state, which cost as much as a snapshot.
	digestPause = time.Second
	// reportAgain is how soon a report that failed is made again.
	reportAgain = 300 * time.Millisecond
	// standingAfter is how many reports fail before the node asks whether it was removed.
	standingAfter = 5
	// upkeepPause lies between two rounds of the upkeep, checkPause between two checks that
	// everything that is referenced is there, repairPause between two tries to get it.
	upkeepPause = 500 * time.Millisecond
	// fleetPause lies between two looks for workers that are gone.
	fleetPause = time.Second
	// farewellTimeout bounds the last report of a worker that shuts down.
	farewellTimeout = time.Second
	// workerSeedsMax bounds the workers that gossip is looked for at, after all voters.
	workerSeedsMax = 8
	// endedPause lies between two looks for connections whose certificates have ended.
	endedPause = time.Second
	// issuerPause lies between two questions to the other voters for a better issuer,
	// issuerLook between two looks for one that the root's holder has left.
	// issuerAgain is how soon they are asked again if one has not answered.
	issuerPause = 24 * time.Hour
	issuerAgain = 10 * time.Second
	issuerLook  = 2 * time.Second
	// issuerPatience is how long another voter may take to sign an issuer for a newcomer.
	issuerPatience = 2 * time.Second
	// rootNotice is how long before its end health tells of what the root's holder has to
	// renew, rootUrgent when it is no longer well without that.
	rootNotice = 365 * 24 * time.Hour
	rootUrgent = 60 * 24 * time.Hour
	// renewHeadStart is how long a voter may take for a certificate before another is asked too.
	renewHeadStart = time.Second
	// newsPatience is how long who calls waits for the news that it has joined.
	newsPatience = 2 * time.Second
	// expirePause lies between two rounds of forgetting what is over.
	expirePause = 5 * time.Second
	checkPause  = time.Hour
	repairPause = 2 * time.Second
	// meetPause lies between two looks whether gossip knows anybody.
	meetPause = 2 * time.Second
	// seekPause lies between two looks for voters while nobody leads, keepPause between two
	// looks whether the data directory names those that there are.
	seekPause = time.Second
	keepPause = 5 * time.Second
	// successorPause lies between two looks at who leads now.
	successorPause = 5 * time.Millisecond
	// statusTimeout is how long a leader may take to say how things stand.
	statusTimeout = time.Second
	anchorPause   = time.Minute

	// closePatience is how long requests in progress may take when the node closes.
	closePatience = 300 * time.Millisecond

	// watchPause is how often a watched job's state with the scheduler is looked at.
	watchPause = 250 * time.Millisecond

	// notePause is how long lines of the audit log about jobs wait for others.
	notePause = 500 * time.Millisecond

	// hintsMax bounds the addresses that are taken from gossip at a time.
	hintsMax = 8
	// tokenLifetime is a token's if its maker names none.
	// tokenSeeds bounds the addresses that a newcomer is told.
	tokenSeeds    = 8
	tokenLifetime = 10 * time.Minute

	// reportedKeys bounds what a node says it holds.
	reportedKeys = 4096
	// backupChunkBytes is the size of a message of a backup.
	backupChunkBytes = 256 << 10
	maxBackupBytes   = 256 << 20
)
