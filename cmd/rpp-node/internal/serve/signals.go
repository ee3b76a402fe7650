package serve

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"syscall"
	"time"

	"rpp-node/cluster/node"
	"rpp-node/cmd/rpp-node/internal/cli"
	"rpp-node/cmd/rpp-node/internal/exit"
	"rpp-node/cmd/rpp-node/internal/host"
)

// signals are what a running node is told by its operator or its machine.
type signals struct {
	end, reclaim chan os.Signal
}

var reclaimSignals = map[string]os.Signal{"USR1": syscall.SIGUSR1, "USR2": syscall.SIGUSR2, "HUP": syscall.SIGHUP, "TERM": syscall.SIGTERM}

func listenForSignals(reclaim string) *signals {
	host.IgnoreHangup()
	s := &signals{end: make(chan os.Signal, 2), reclaim: make(chan os.Signal, 1)}
	signal.Notify(s.end, syscall.SIGINT, syscall.SIGTERM)
	if notice := reclaimSignals[reclaim]; notice != syscall.SIGTERM { // SIGTERM also counts as a signal to stop.
		signal.Notify(s.reclaim, notice)
	}
	return s
}

func (s *signals) stop() {
	signal.Stop(s.end)
	signal.Stop(s.reclaim)
}

// runningNode is the part of node.Node that signals control.
type runningNode interface {
	Name() string
	Fault() error
	Faulted() <-chan struct{}
	Reclaim(at time.Time)
	Drain(ctx context.Context) error
}

// await waits until the node is to end: nil when it was told to and has drained, its fault
// if it cannot go on.
func (s *signals) await(e *cli.Env, n runningNode, f *runFlags) error {
	notices, limit := s.reclaim, f.Drain
	reclaim := func() {
		fmt.Fprintf(e.Err, "%s: the machine will be reclaimed in %s: handing back the jobs that cannot finish by then\n", n.Name(), f.Notice)
		n.Reclaim(time.Now().Add(f.Notice))
		notices = nil // A repeated signal does not extend the notice.
	}
	draining := func() { fmt.Fprintf(e.Err, "%s: draining; send the signal again to exit immediately\n", n.Name()) }
	toldToStop := false
	select {
	case <-n.Faulted():
		err := fmt.Errorf("the node cannot continue: %w", n.Fault())
		if errors.Is(err, node.ErrStart) {
			return exit.StartUpError(err)
		}
		return err
	case received := <-s.end:
		toldToStop = true
		if received == reclaimSignals[f.Signal] {
			reclaim()
			limit = f.Notice
		}
		draining()
	case <-notices:
		reclaim()
		limit = f.Notice
	}
	// From here on the node may hang: on a device, on the disk, in its farewell to others.
	go func() {
		if !toldToStop { // An orchestrator answers the same notice with SIGTERM, which is only the first signal to stop.
			<-s.end
			draining()
		}
		<-s.end
		fmt.Fprintf(e.Err, "%s: exiting immediately\n", n.Name())
		e.Exit(exit.Runtime)
	}()
	ctx, cancel := context.WithTimeout(context.Background(), limit)
	defer cancel()
	drained := make(chan error)
	go func() { drained <- n.Drain(ctx) }()
	for {
		select {
		case <-notices:
			reclaim()
		case err := <-drained:
			if errors.Is(err, context.DeadlineExceeded) {
				err = fmt.Errorf("the devices did not finish within %s", limit)
			}
			if err != nil {
				fmt.Fprintf(e.Err, "%s: %v; other devices will repeat their work\n", n.Name(), err)
			}
			return nil
		}
	}
}
