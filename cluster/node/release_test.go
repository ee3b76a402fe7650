package node

import (
	"crypto/rand"
	"strings"
	"testing"
	"testing/synctest"

	"rpp-node/cluster/api"
	"rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/node/internal/reporting"
	"rpp-node/cluster/state/fsm"
)

// instance returns the ID of a process that starts now, for a report that a test writes itself.
func (w *world) instance() []byte {
	instance, err := reporting.NewInstance(w.now(), rand.Reader)
	check(w.t, err)
	return instance[:]
}

func wantOldRelease(t *testing.T, what string, err error) {
	t.Helper()
	if e := api.FromError(err); e == nil || e.Code != fault.CodeOldRelease || !strings.Contains(e.Remedy, "upgrade that node") {
		t.Errorf("%s: %v, want %s with its remedy", what, err, fault.CodeOldRelease)
	}
}

// A node of 0.8.0 can neither join, nor report, nor open a session. The same node with 0.9.0 can.
func TestNodeOfAnOldReleaseIsRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, w := start(t, 1, 0)
		token, _ := w.newToken(&rppv1.CreateTokenRequest{Role: "worker"})
		old, upgraded := w.joining(token, "old"), w.joining(token, "upgraded")
		old.Version, upgraded.Version = "0.8.0", "0.9.0"
		wantOldRelease(t, "the join", join(ctx, old))
		check(t, join(ctx, upgraded)) // The refusal has not spent the token.

		worker, instance := w.callAt(upgraded.Data), w.instance()
		report := func(version uint32) error {
			_, err := worker.Peer.Report(ctx, &internalv1.ReportRequest{CommandVersion: version, Instance: instance})
			return err
		}
		session := func(version uint32) error {
			stream, err := worker.Workers.Session(ctx)
			check(t, err)
			defer stream.Close()
			defer stream.CloseSend()
			check(t, stream.Send(&internalv1.WorkerMessage{Of: &internalv1.WorkerMessage_Hello{Hello: &internalv1.Hello{CommandVersion: version}}}))
			_, err = stream.Receive()
			return err
		}
		for what, call := range map[string]func(uint32) error{"the report": report, "the session": session} {
			wantOldRelease(t, what, call(fsm.PeerVersionMin-1))
			check(t, call(fsm.PeerVersionMin))
		}
	})
}
