package workerstate

// Connected reports whether a leader has welcomed the worker, and the session has not ended since.
func (b *State) Connected() bool { return b.session != nil }
