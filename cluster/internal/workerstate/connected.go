package workerstate

// Connected reports whether a leader has welcomed the worker, and the session has not ended since.
func (s *State) Connected() bool { return s.session != nil }
