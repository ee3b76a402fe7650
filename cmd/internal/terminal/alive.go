package terminal

import (
	"fmt"
	"sync"
	"time"
)

// LogPause is the longest time for which a busy command writes nothing to a file or a pipe.
const LogPause = 10 * time.Second

// Doing sets the note that KeepAlive shows. An activity that ends soon is therefore never shown.
func (n *Notes) Doing(what string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.activity = what
}

// KeepAlive repeats the latest note with the elapsed time: every second on a terminal, and after LogPause of silence
// elsewhere. The returned function ends that, and clears the note.
func (n *Notes) KeepAlive() (stop func()) {
	began := time.Now()
	stopped := make(chan struct{})
	var ticking sync.WaitGroup
	ticking.Go(func() {
		for tick := time.Tick(time.Second); ; {
			select {
			case <-stopped:
				return
			case <-tick:
				n.repeat(time.Since(began))
			}
		}
	})
	return func() {
		close(stopped)
		ticking.Wait()
		n.Clear()
	}
}

func (n *Notes) repeat(elapsed time.Duration) {
	n.mu.Lock()
	defer n.mu.Unlock()
	silence := min(elapsed, time.Since(n.shownAt))
	if n.activity != "" && (n.terminal || silence.Round(time.Second) >= LogPause) {
		n.show(fmt.Sprintf("%s [%s]", n.activity, elapsed.Round(time.Second)))
	}
}
