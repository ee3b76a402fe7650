package auditlog

import "time"

const (
	// batchPause is how long an audit record about a job waits for others, to be written with them.
	batchPause = 500 * time.Millisecond
	// copyPause is the time between two requests for the new records of the other voters.
	copyPause = 5 * time.Second
	// copyTimeout limits the transfer of one page of records.
	copyTimeout = 30 * time.Second
	// catchUpPatience is how long a census waits for the newest records.
	catchUpPatience = time.Second
)
