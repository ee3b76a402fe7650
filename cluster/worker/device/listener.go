package device

import (
	"sync"
	"time"

	"rpp-node/prover/driver"
)

// This file has two goroutines that run in a device's process while it handles a request of its worker. In a split
// proof, a coordinator (rank 0) hands out shards of the work to helpers on other devices.

// openListener returns the listener through which the coordinator of a split proof admits helpers while the proof runs.
// A goroutine forwards each Join of the task to the listener, or closes the helper's stream if the proof admits no more
// helpers. The listener also updates the counters that the heartbeat reports. The caller must call closeListener when
// the task has ended.
func (s *server) openListener(l *taskLinks) (listener *driver.Listener, closeListener func()) {
	joiners := make(chan driver.Joiner)
	joinsClosed := make(chan struct{}) // closed when the proof admits no more helpers
	taskEnded := make(chan struct{})
	listener = &driver.Listener{
		Joins:    joiners,
		OnResult: func() { s.stepCount.Add(1) },
		OnClose:  sync.OnceFunc(func() { close(joinsClosed) }),
	}
	listener.OnWait = func(rank int) { s.awaitedRank.Store(uint32(rank)) }
	var forwarder sync.WaitGroup
	forwarder.Go(func() {
		for {
			select {
			case <-taskEnded:
				return
			case j := <-l.joins:
				joiner := driver.Joiner{Rank: int(j.Rank), Stream: &linkStream{server: s, taskID: j.ID, link: j.Rank, in: j.in}}
				for _, shards := range j.Shares { // the number of shards that each rank should own after the join
					joiner.Shares = append(joiner.Shares, int(shards))
				}
				select {
				case joiners <- joiner:
				case <-joinsClosed:
					_ = joiner.Stream.Close() // A broken pipe is detected when the answer is written.
				}
			}
		}
	})
	return listener, func() {
		listener.OnClose()
		close(taskEnded)
		forwarder.Wait()
	}
}

// startHeartbeat writes a Progress at every Options.HeartbeatInterval while the request m is handled, until stop is
// called. It writes nothing for a Leave, because that request has no answer, or for an unsplit proof, because the worker
// may not be reading the device's output yet.
func (s *server) startHeartbeat(m Message) (stop func()) {
	_, isLeave := m.(*Leave)
	t, isTask := m.(*Task)
	isWholeProof := isTask && t.Role == Whole
	if s.o.HeartbeatInterval == 0 || isLeave || isWholeProof {
		return func() {}
	}
	ticker, stopped := time.NewTicker(s.o.HeartbeatInterval), make(chan struct{})
	go func() {
		defer ticker.Stop()
		for {
			select {
			case <-ticker.C:
				// A broken pipe is detected when the answer is written.
				_ = s.write(&Progress{StepCount: s.stepCount.Load(), AwaitedRank: uint8(s.awaitedRank.Load())})
				keyProgress := s.keyProgress.Swap(nil)
				if keyProgress != nil && s.o.ReportKeyProgress {
					_ = s.write(keyProgress)
				}
			case <-stopped:
				return
			}
		}
	}()
	return func() { close(stopped) }
}
