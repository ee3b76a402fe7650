package shard

import "sync"

// scratchPool holds reusable scratch values for a parallel loop, so that a value is created for each worker instead of
// each task. It is safe for concurrent use.
type scratchPool[T any] struct {
	newValue func() T

	mu   sync.Mutex
	idle []T // once the loop has ended, every value that was created
}

// take returns an idle value or a new value. newValue runs without the lock, so that workers can create values in
// parallel.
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
