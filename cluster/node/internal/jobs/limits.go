package jobs

import "time"

const (
	// watchPause is the time between two looks at a running job that a caller watches.
	watchPause = 250 * time.Millisecond
	// progressPause is the least time before a message of Watch in which only the progress has changed.
	progressPause = 2 * time.Second
	// lateCopyTime is how long a witness may still travel to a voter after its submission has ended. The witness then
	// counts toward no limit on memory, so a slow voter must not make the leader keep every witness. That voter
	// downloads the witness later.
	lateCopyTime = 30 * time.Second
	// publicValuesMax is how many public values of one table Get returns.
	publicValuesMax = 128
)
