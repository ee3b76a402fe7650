package jobs

import "time"

const (
	// watchPause is the time between two looks at a running job that a caller watches.
	watchPause = 250 * time.Millisecond
	// progressPause is the least time before a message of Watch in which only the progress has changed.
	progressPause = 2 * time.Second
	// lateCopyTime is how long a witness may still travel to a voter after its submission has ended, and lateCopyBytes
	// bounds such witnesses, which no longer count as request bodies. A slow voter downloads the other witnesses later.
	lateCopyTime  = 30 * time.Second
	lateCopyBytes = 64 << 20
	// lateCopyGrace is how long a copy continues before it counts as late. A healthy voter is rarely slower than the quorum by more.
	lateCopyGrace = 250 * time.Millisecond
	// publicValuesMax is how many public values of one table Get returns.
	publicValuesMax = 128
)
