package local

import (
	"context"
	"crypto/tls"
	"fmt"
	"net/http"
	"path/filepath"
	"testing"
	"time"

	"connectrpc.com/connect"
	"connectrpc.com/grpchealth"

	"rpp-node/cluster/identity"
)

// Any gRPC client may watch a node's health: it is told when the node stops serving, as one
// does that is left without a quorum, when it serves again, and of a service that is none.
func TestHealthIsWatched(t *testing.T) {
	t.Parallel()
	ctx, w := start(t, 2, 0)
	own, err := identity.OpenDir(identity.OS, filepath.Join(w.opt.Dir, "voter-2", "identity")).Load("test")
	if err != nil {
		t.Fatal(err)
	}
	h := &http.Client{Transport: &http.Transport{ForceAttemptHTTP2: true, TLSClientConfig: &tls.Config{
		InsecureSkipVerify: true, Certificates: []tls.Certificate{*own.Certificate()},
	}}}
	defer h.CloseIdleConnections()
	c := grpchealth.NewClient(h, "https://"+w.Node("voter-1").APIAddress(), connect.WithGRPC())
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()

	if e := <-c.Watch(ctx, &grpchealth.CheckRequest{Service: "rpp.v1.Nothing"}); connect.CodeOf(e.Err) != connect.CodeNotFound {
		t.Errorf("a service that is none: %v, %v", e.Response, e.Err)
	}
	events := c.Watch(ctx, &grpchealth.CheckRequest{Service: "rpp.v1.JobService"})
	told := func(want grpchealth.Status) error {
		for e := range events {
			if e.Err != nil || e.Response.Status == want {
				return e.Err
			}
		}
		return fmt.Errorf("the stream has ended: %w", ctx.Err())
	}
	for _, step := range []struct {
		what string
		do   func() error
		want grpchealth.Status
	}{
		{"two voters", func() error { return nil }, grpchealth.StatusServing},
		{"the other is gone", func() error { return w.Kill("voter-2") }, grpchealth.StatusNotServing},
		{"the other is back", func() error { return w.Restart(ctx, "voter-2") }, grpchealth.StatusServing},
	} {
		if err := step.do(); err != nil {
			t.Fatalf("%s: %v", step.what, err)
		}
		if err := told(step.want); err != nil {
			t.Fatalf("%s, and %s is not told: %v", step.what, step.want, err)
		}
	}
}
