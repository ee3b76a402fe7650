package commit

import "time"

const (
	// applyTimeout limits the commit of a command, and the wait for a consistent read.
	applyTimeout = 10 * time.Second
	// answerPiecesMax bounds the outcomes that hold one answer.
	answerPiecesMax = 64
)
