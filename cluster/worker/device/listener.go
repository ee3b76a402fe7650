package device

import (
	"sync"
	"time"

	"rpp-node/prover/engine/split"
)

// A device's process handles one request of its worker at a time, and a proof can keep it busy for minutes. Two things
// cannot wait for that long, so each has a goroutine that runs beside the request:
//
//   - The leader may add a helper to a running split proof, in which a coordinator hands out shards (ranges of rows)
//     to helpers on other devices. openListener passes the new helper on to the coordinator's prover.
//   - If a split proof accepts new helpers, the leader ends the work of a device that falls silent for a lease period.
//     startHeartbeat sends the worker regular signs of life.

// openListener returns the listener through which a coordinator's prover learns of new helpers. Each helper takes this
// path, whose middle step is the forwarder goroutine:
//
//	Join message from the worker -> l.joins -> split.Joiner with a stream to the helper -> listener.Joins
//
// If the proof admits no more helpers, the forwarder closes the helper's stream instead. In the other direction, the
// prover's callbacks count the results and record for which helper it waits, and the heartbeat reports both.
//
// proveInGroup calls openListener for a task that accepts helpers, and must call closeListener when the task has ended.
func (s *server) openListener(l *taskLinks) (listener *split.Listener, closeListener func()) {
	joiners := make(chan split.Joiner)
	joinsClosed := make(chan struct{}) // closed when the proof admits no more helpers
	taskEnded := make(chan struct{})
	listener = &split.Listener{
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
				joiner := split.Joiner{Rank: int(j.Rank), Stream: &linkStream{server: s, taskID: j.ID, link: j.Rank, in: j.in}}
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

// startHeartbeat writes a Progress message at every Options.HeartbeatInterval, until stop is called at the end of the
// request. If the device is making a proving key and has advanced, a KeyProgress may follow.
//
// Two requests get no heartbeat. A Leave has no answer at all. During a whole (unsplit) proof, the worker may not be
// reading the device's output yet. Nor does it read during a Prepare, which gets heartbeats once it delays a request.
func (s *server) startHeartbeat(request inboxEntry) (stop func()) {
	m := request.message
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
				if request.arrival != nil && !request.arrival.Due() {
					continue
				}
				// A broken pipe is detected when the answer is written.
				_ = s.write(&Progress{StepCount: s.stepCount.Load(), AwaitedRank: uint8(s.awaitedRank.Load())})
				keyProgress := s.keyProgress.Swap(nil)
				if keyProgress != nil {
					_ = s.write(keyProgress)
				}
			case <-stopped:
				return
			}
		}
	}()
	return func() { close(stopped) }
}
