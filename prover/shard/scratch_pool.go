package shard

import "sync"

// scratchPool keeps what the tasks of a loop work with, so that one is made for each worker and not for
// each task. It is safe for concurrent use.
type scratchPool[T any] struct {
	newValue func() T

	mu   sync.Mutex
	idle []T // all that were made, once the loop has ended
}

// take returns an idle value or a new one. Many workers can make theirs at the same time.
func (s *scratchPool[T]) take() T {
	s.mu.Lock()
	n := len(s.idle)
	if n == 0 {
		s.mu.Unlock()
		return s.newValue()
	}
	v := s.idle[n-1]
	s.idle = s.idle[:n-1]
	s.mu.Unlock()
	return v
}

func (s *scratchPool[T]) put(v T) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.idle = append(s.idle, v)
}
