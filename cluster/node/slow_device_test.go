package node

import (
	"context"
	"crypto/rand"
	"errors"
	"io"
	"log/slog"
	"net"
	"testing"
	"testing/synctest"
	"time"

	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/state/fsm"
	"rpp-node/cluster/test/poll"
	"rpp-node/cluster/worker"
)

// openFounderWithDevice starts voter-1 with one device, whose start takes the given time and then ends with failure.
func (w *world) openFounderWithDevice(takes time.Duration, failure error) (n *Node, err error) {
	h := w.hosts["voter-1"]
	h.node, err = Open(w.t.Context(), Config{
		Config: w.config("voter-1"), Version: "test", Build: "test", Now: w.now, Rand: rand.Reader, Disk: identity.OS,
		Log: slog.New(slog.NewTextHandler(&w.log, nil)), Dial: w.dialer(), Gossip: w.net.Again(h.gossip), Devices: 1,
		Listen: func(string) (net.Listener, error) { return listen(w.net.Again(h.api)), nil },
		Device: func(ctx context.Context, _ int) (worker.Device, error) {
			select {
			case <-time.After(takes):
				return standIn{w, "voter-1/0"}, failure
			case <-ctx.Done():
				return nil, ctx.Err()
			}
		},
	})
	return h.node, err
}

func TestVoterServesWhileItsDeviceStarts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const takes = time.Minute
		w, began := found(t), time.Now()
		n, err := w.openFounderWithDevice(takes, nil)
		check(t, err)
		w.leader()
		_, err = w.caller(w.operatorDir(), true).Cluster.Status(t.Context(), &rppv1.StatusRequest{})
		if took := time.Since(began); err != nil || took > 5*time.Second {
			t.Errorf("the voter has answered after %v: %v", took, err)
		}
		poll.True(t, "the device has a session", func() bool { return n.Connected(t.Context(), n.Name()) })
		check(t, n.Fault())
	})
}

func TestNodeStopsWhileItsDeviceStarts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, began := found(t), time.Now()
		n, err := w.openFounderWithDevice(time.Hour, nil)
		check(t, err)
		check(t, n.Drain(t.Context()))
		w.stop("voter-1")
		if took := time.Since(began); n.Fault() != nil || took > time.Minute {
			t.Errorf("the node has stopped after %v, with the fault %v", took, n.Fault())
		}
	})
}

func TestDrainAppliesToADeviceThatStartsLater(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := found(t)
		n, err := w.openFounderWithDevice(time.Minute, nil)
		check(t, err)
		w.leader()
		check(t, n.Drain(t.Context()))
		time.Sleep(2 * time.Minute)
		w.op = w.caller(w.operatorDir(), true)
		resp, err := submit(t.Context(), w.validator("acme"), w.witness(), "")
		if fault.Is(err, fault.CodeNoDevice) {
			return
		}
		check(t, err)
		time.Sleep(10 * time.Second)
		got, err := w.op.Jobs.Get(t.Context(), &rppv1.GetRequest{Id: resp.Job.Id})
		check(t, err)
		if job := got.Job; job.Attempts > 0 {
			t.Errorf("the drained device has taken a job: %v", job)
		}
	})
}

func TestDeviceThatFailsEndsTheStart(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := found(t)
		if _, err := w.openFounderWithDevice(time.Second, io.ErrClosedPipe); !errors.Is(err, io.ErrClosedPipe) {
			t.Fatalf("an early failure: %v", err)
		}
		n, err := w.openFounderWithDevice(time.Minute, io.ErrClosedPipe)
		check(t, err)
		<-n.Faulted()
		if err := n.Fault(); !errors.Is(err, ErrStart) || !errors.Is(err, io.ErrClosedPipe) {
			t.Errorf("a late failure: %v", err)
		}
	})
}

// A founder that leads before its first report never sends one, so no report gives its client an address.
func TestDownloadOfAFounderNeedsNoReport(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := found(t)
		n, err := w.openFounderWithDevice(0, nil)
		check(t, err)
		w.leader()
		time.Sleep(time.Minute)
		for _, stale := range [][]string{nil, {w.joining(identity.Token{}, "").APIAddress}} {
			n.peers.Leader().SetAddresses(stale)
			// The leader refuses this grant, which shows that the request has arrived.
			grant := &internalv1.Grant{Job: make([]byte, 32), Fence: &internalv1.Fence{Term: 1, Sequence: 1}}
			_, err = n.circuits.Download(t.Context(), grant, fsm.Digest{1})
			if err == nil || fault.Is(err, fault.CodeUnreachable) {
				t.Errorf("with the addresses %v: %v, want the leader's refusal", stale, err)
			}
		}
	})
}
