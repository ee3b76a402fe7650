package auditlog

import "time"

const (
	// batchPause is how long an audit record about a job waits for others, to be written with them.
	batchPause = 500 * time.Millisecond
	// copyPause is the time between two requests for the new records of the other voters.
	copyPause = 5 * time.Second
	// copyTimeout is how long the transfer of a page of records may make no progress.
	copyTimeout = 30 * time.Second
	// catchUpTimeout is how long a census waits for the newest records.
	catchUpTimeout = time.Second
	// pruneLook is the time between two checks for expired records.
	pruneLook = 10 * time.Second
	// prunePause is the shortest time between two deletions, each of which adds a record.
	prunePause = time.Hour
	// fillCountMax bounds the records with which a log is filled up, because a malicious leader can record any anchor.
	fillCountMax = 10_000_000
)
