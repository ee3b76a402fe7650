package local

import (
	"context"
	"io"
	"net/http"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"rpp-node/cluster/api"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
)

// While one tenant holds open as many requests as it can, another tenant's job is proved and
// the operator removes the culprit.
func TestTenantHoldsAllItCan(t *testing.T) {
	t.Parallel()
	ctx, w := start(t, 1, 1)
	w.validator(ctx, t, "hog")
	other := w.validator(ctx, t, "other")
	if _, _, err := proofOf(ctx, other, w.witness(t)); err != nil { // the keys are derived
		t.Fatal(err)
	}
	credential, err := identity.OpenDir(identity.OS, filepath.Join(w.validatorDir("hog"), "identity")).Load("test")
	if err != nil {
		t.Fatal(err)
	}
	hog := transport.NewDialer(transport.DialerConfig{
		Base: transport.TCP, Credentials: credential, Now: time.Now,
		Verifier: identity.NewVerifier(identity.Trust{Cluster: "test", Roots: credential.Roots(), Now: time.Now}),
	})
	address := w.Leader().APIAddress()

	holding, release := context.WithCancel(ctx)
	var holders sync.WaitGroup
	defer holders.Wait()
	defer release()
	for path, kind := range map[identity.Action]struct{ count, length int }{
		identity.JobSubmit: {12, 64 << 20}, identity.JobList: {300, 128 << 10},
	} {
		full := make(chan struct{})
		refused := sync.OnceFunc(func() { close(full) })
		var client *http.Client
		for i := range kind.count {
			if i%50 == 0 { // a connection carries 64 requests
				client = hog.HTTPClient(transport.WantRole(identity.Voter))
				defer client.CloseIdleConnections()
				stall(ctx, client, "https://"+address+"/unknown", 1) // it connects
			}
			client := client
			holders.Go(func() {
				for holding.Err() == nil {
					if stall(holding, client, "https://"+address+string(path), kind.length) == string(fault.CodeOverload) {
						refused()
						time.Sleep(500 * time.Millisecond)
					}
					time.Sleep(10 * time.Millisecond)
				}
			})
		}
		select {
		case <-full:
		case <-ctx.Done():
			t.Fatalf("no call to %s was refused", path)
		}
	}

	nonWaiting := w.callAt(t, w.validatorDir("other"), address)
	if _, _, err := proofOf(ctx, nonWaiting, w.witness(t)); err != nil {
		t.Errorf("another tenant's job: %v", err)
	}
	remove := &rppv1.RemoveRequest{Node: credential.Identity().ID.String()}
	if _, err := w.callAt(t, w.operatorDir(), address).Cluster.Remove(ctx, remove); err != nil {
		t.Errorf("the operator's removal: %v", api.FromError(err))
	}
}

// stall declares a body and sends none of it. It returns the error code of the answer, if any.
func stall(ctx context.Context, client *http.Client, url string, length int) string {
	body, _ := io.Pipe()
	defer body.Close()
	defer context.AfterFunc(ctx, func() { body.Close() })()
	r, err := http.NewRequestWithContext(ctx, http.MethodPost, url, body)
	if err != nil {
		return err.Error()
	}
	r.ContentLength = int64(length)
	r.Header.Set("Content-Type", "application/json")
	res, err := client.Do(r)
	if err != nil {
		return ""
	}
	defer res.Body.Close()
	return res.Header.Get("Rpp-Code")
}
