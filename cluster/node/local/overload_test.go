package local

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"strconv"
	"testing"
	"time"

	"connectrpc.com/connect/v2"

	"rpp-node/cluster/config"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/network/transport"
)

// narrow is a cluster that takes ten unfinished jobs, the last one of them for consensus.
func narrow(o *Options) {
	adapt := o.Adapt
	o.Adapt = func(name string, c *config.Config) {
		adapt(name, c)
		c.Limits.QueueJobs, c.Limits.TenantJobs = 10, 10
	}
}

const narrowJobs = 9

// A cluster that has enough to do says so, with a time to come back, and forgets nobody
// whom it has let in. Asking for what is known takes no place.
func TestOverload(t *testing.T) {
	t.Parallel()
	ctx, w := start(t, 1, 1, narrow)
	v := w.validator(ctx, t, "acme")
	nonWaiting := w.callAt(t, w.validatorDir("acme"), w.Addresses()...)
	letGo := w.held(t)
	var all, ids [][]byte
	for i := range narrowJobs {
		b := w.witness(t)
		resp, err := submit(ctx, nonWaiting, b, "")
		if err != nil {
			t.Fatalf("job %d: %v", i, err)
		}
		all, ids = append(all, b), append(ids, resp.Job.Id)
	}
	for range 3 {
		_, err := submit(ctx, nonWaiting, w.witness(t), "")
		wantCode(t, "one too many", err, fault.CodeQueueFull)
		if connect.CodeOf(fault.Of(err).Err) != connect.CodeResourceExhausted || fault.Of(err).RetryAfter <= 0 {
			t.Errorf("one too many: %v, again after %v", fault.Of(err).Err, fault.Of(err).RetryAfter)
		}
	}
	status, after := w.post(ctx, t, "/rpp.v1.JobService/Submit", map[string]any{"family": "pruning", "witness": w.witness(t)})
	if seconds, err := strconv.Atoi(after); status != http.StatusTooManyRequests || err != nil || seconds < 1 {
		t.Errorf("over HTTP: %d, Retry-After %q", status, after)
	}
	for i, b := range all {
		if resp, err := submit(ctx, nonWaiting, b, ""); err != nil || !resp.Existing || !bytes.Equal(resp.Job.Id, ids[i]) {
			t.Errorf("a known job when the queue is full: %v, %v", resp, err)
		}
	}
	letGo()
	w.rules.set(nil)
	for _, id := range ids {
		if _, _, err := finish(ctx, v, id); err != nil {
			t.Error(err)
		}
	}
	for _, b := range all { // they are released: to ask for them again reserves nothing
		if _, err := submit(ctx, nonWaiting, b, ""); err != nil {
			t.Error(err)
		}
	}
	for range narrowJobs {
		if _, err := submit(ctx, nonWaiting, w.witness(t), ""); err != nil {
			t.Errorf("after the load: %v", err)
		}
	}
}

// post makes a call as JSON, and returns the status and the Retry-After of the answer.
func (w *world) post(ctx context.Context, t *testing.T, path string, message any) (status int, after string) {
	t.Helper()
	c, err := identity.OpenDir(identity.OS, w.validatorDir("acme")+"/identity").Load("test")
	if err != nil {
		t.Fatal(err)
	}
	dialer := transport.NewDialer(transport.DialerConfig{
		Base: transport.TCP, Credentials: c,
		Verifier: identity.NewVerifier(identity.Trust{Cluster: "test", Roots: c.Roots(), Now: time.Now}),
	})
	h := dialer.HTTPClient(nil)
	defer h.CloseIdleConnections()
	body, err := json.Marshal(message)
	if err != nil {
		t.Fatal(err)
	}
	req, err := http.NewRequestWithContext(ctx, http.MethodPost, "https://"+w.Addresses()[0]+path, bytes.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	req.Header.Set("Content-Type", "application/json")
	resp, err := h.Do(req)
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	io.Copy(io.Discard, resp.Body)
	return resp.StatusCode, resp.Header.Get("Retry-After")
}
