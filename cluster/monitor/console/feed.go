package console

import (
	"context"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"google.golang.org/protobuf/proto"

	"rpp-node/cluster/api/proto/rpp/consolev1"
	"rpp-node/cluster/fault"
)

const (
	// The status is asked for so often: without jobs, with some, and while no leader answers.
	resting, calm, urgent = 2 * time.Second, time.Second, 250 * time.Millisecond
	// statusTimeout and a pause are short of the silence after which a page calls itself stale.
	statusTimeout = 2 * time.Second
	writeTimeout  = 10 * time.Second
	streamsMax    = 32
)

// feed is the event stream. However many pages are open the cluster is asked once, and without any not at all.
type feed struct {
	ctx      context.Context
	status   Status
	families []string
	streams  atomic.Int32

	mu     sync.Mutex // guards the rest
	latest *consolev1.Update
	next   time.Time
}

// current has all nodes as changed. Nobody changes it.
func (f *feed) current() (*consolev1.Update, time.Time) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if time.Now().Before(f.next) {
		return f.latest, f.next
	}
	ctx, cancel := context.WithTimeout(f.ctx, statusTimeout)
	defer cancel()
	s, err := f.status(ctx)
	if f.next = time.Now().Add(calm); err != nil {
		f.latest = &consolev1.Update{Problem: problemOf(err)}
	} else if f.latest = updateOf(s, f.families); !fromLeader(s) {
		f.next = time.Now().Add(urgent)
	} else if s.Queue.Waiting+s.Queue.Running+s.Queue.Assembled == 0 {
		f.next = time.Now().Add(resting)
	}
	return f.latest, f.next
}

func (f *feed) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	defer f.streams.Add(-1)
	if f.streams.Add(1) > streamsMax {
		refuse(w, fault.New(fault.CodeOverload, "the limit of %d open console pages is reached", streamsMax))
		return
	}
	w.Header().Set("Content-Type", "text/event-stream")
	connection, sent := http.NewResponseController(w), map[string]*consolev1.NodeUpdate{}
	for {
		all, next := f.current()
		u := &consolev1.Update{Status: all.Status, Problem: all.Problem, Findings: all.Findings, Nodes: all.Nodes}
		for _, n := range all.Changed {
			if !proto.Equal(n, sent[n.Name]) {
				u.Changed, sent[n.Name] = append(u.Changed, n), n
			}
		}
		_ = connection.SetWriteDeadline(time.Now().Add(writeTimeout)) // without one there is nothing to bound
		b, err := whole.Marshal(u)
		if err == nil {
			_, err = fmt.Fprintf(w, "data: %s\n\n", b)
		}
		if err != nil || connection.Flush() != nil {
			return
		}
		select {
		case <-time.After(time.Until(next)):
		case <-r.Context().Done():
			return
		case <-f.ctx.Done():
			return
		}
	}
}
