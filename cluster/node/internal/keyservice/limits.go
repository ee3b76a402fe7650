package keyservice

import "time"

const (
	// keyPullTimeout is how long the leader asks other nodes for a key before it derives the key. It
	// is short because clients wait, and the node with the key may just have died.
	keyPullTimeout = 700 * time.Millisecond
	// answerMargin is how long before a call's deadline the wait for devices ends, so that the answer still arrives.
	answerMargin = 2 * time.Second
	// watchPause is the time between two checks of a state that a caller waits for.
	watchPause = 250 * time.Millisecond
)
