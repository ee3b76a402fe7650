package raft

import (
	"sync"
	"time"

	hraft "github.com/hashicorp/raft"
)

// logEnd lets pipelines sleep until the log grows. The zero value is ready.
type logEnd struct {
	mu      sync.Mutex
	index   uint64        // under mu; of the last entry that was stored
	hurried bool          // under mu; sleeps are brief
	stirred chan struct{} // under mu; closed to wake those who sleep, nil if nobody has
}

// awaitMore waits, for a while at most, as long as index is the last entry that was stored.
func (e *logEnd) awaitMore(index uint64, most time.Duration) {
	e.mu.Lock()
	if e.index != index {
		e.mu.Unlock()
		return
	}
	if e.hurried {
		most = min(most, briefWait)
	}
	if e.stirred == nil {
		e.stirred = make(chan struct{})
	}
	stirred := e.stirred
	e.mu.Unlock()
	t := time.NewTimer(most)
	defer t.Stop()
	select {
	case <-stirred:
	case <-t.C:
	}
}

// stored tells of an entry.
func (e *logEnd) stored(index uint64) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.index = index
	e.stir()
}

// hurry keeps all sleeps brief from now on, so that the library notices its shutdown.
func (e *logEnd) hurry() {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.hurried = true
	e.stir()
}

func (e *logEnd) stir() {
	if e.stirred != nil {
		close(e.stirred)
		e.stirred = nil
	}
}

// endedLogs tells a logEnd what is stored, before the library knows.
type endedLogs struct {
	guardedLogs
	end *logEnd
}

func (l endedLogs) StoreLog(log *hraft.Log) error { return l.StoreLogs([]*hraft.Log{log}) }

func (l endedLogs) StoreLogs(logs []*hraft.Log) error {
	err := l.guardedLogs.StoreLogs(logs)
	if err == nil && len(logs) > 0 {
		l.end.stored(logs[len(logs)-1].Index)
	}
	return err
}
