package auditlog

import "time"

const (
	// batchPause is how long an audit record about a job waits for others, to be written with them.
	batchPause = 500 * time.Millisecond
)
