package api

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"connectrpc.com/connect/v2"
	"connectrpc.com/connect/v2/connecthttp"
	"connectrpc.com/connect/v2/connectproto"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/api/proto/rpp/v1/rppv1connect"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/test/poll"
)

var protocols = map[string]connecthttp.Option{
	"connect":  connecthttp.WithSendCodec(connect.CodecNameProto),
	"json":     connecthttp.WithProtoJSON(),
	"grpc":     connecthttp.WithGRPC(),
	"grpc-web": connecthttp.WithGRPCWeb(),
}

// plainClient calls a node as a program does that knows only the .proto files.
func plainClient(c *http.Client, n *node, options ...connecthttp.Option) *connect.Client {
	return connect.NewClient(connecthttp.NewTransport(c, "https://"+n.address, options...))
}

// drain reads a stream to its end, and counts its messages.
func drain[M any](stream interface{ Receive() (*M, error) }) (count int, _ error) {
	for _, err := range Messages(stream) {
		if err != nil {
			return count, err
		}
		count++
	}
	return count, nil
}

// Every code comes back whole through every protocol, from a call and from a stream.
func TestErrorsCrossTheWire(t *testing.T) {
	w, n := solo(t)
	n.backend.tenants[job(1)] = nil
	client := w.http(identity.Operator, "")
	for name, option := range protocols {
		jobs := rppv1connect.NewJobServiceClient(plainClient(client, n, option))
		for _, code := range fault.Codes() {
			sent := fault.New(code, "what happened to %s", "ünïcode").After(1500 * time.Millisecond)
			n.backend.set(func(d *fakeBackend) { d.fail = fmt.Errorf("wrapped: %w", sent) })

			ctx, info := connect.NewClientContext(t.Context())
			_, err := jobs.Get(ctx, &rppv1.GetRequest{Id: digest(1)})
			same(t, name+" call", FromError(err), sent)
			if got := cmp.Or(info.ResponseHeader().Get(headerRetryAfter), info.ResponseTrailer().Get(headerRetryAfter)); got != "2" {
				t.Errorf("%s %s: Retry-After %q, want 2", name, code, got)
			}
			if got := n.observed.last(); got != string(code) {
				t.Errorf("%s: the observer saw %q, want %q", name, got, code)
			}

			stream, err := jobs.Watch(ctx, &rppv1.WatchRequest{Id: digest(1)})
			if err == nil {
				if _, err = stream.Receive(); err == nil {
					t.Errorf("%s %s: a message came", name, code)
				}
				stream.Close()
			}
			same(t, name+" stream", FromError(err), sent)
			if got := info.ResponseTrailer().Get(headerCode); got != string(code) {
				t.Errorf("%s %s: the stream's code is %q", name, code, got)
			}
		}
	}
}

// A refusal that precedes the handler has the same headers or trailers as the error of a handler.
func TestRefusalsHaveTheirCode(t *testing.T) {
	w, n := solo(t)
	for name, option := range protocols {
		jobs := rppv1connect.NewJobServiceClient(plainClient(w.http(identity.Anonymous, ""), n, option))
		ctx, info := connect.NewClientContext(t.Context())
		_, err := jobs.Get(ctx, &rppv1.GetRequest{})
		wantFault(t, FromError(err), fault.CodeUnauthenticated)
		if got := cmp.Or(info.ResponseHeader().Get(headerCode), info.ResponseTrailer().Get(headerCode)); got != string(fault.CodeUnauthenticated) {
			t.Errorf("%s: the call's code is %q", name, got)
		}
		stream, err := jobs.Watch(ctx, &rppv1.WatchRequest{})
		if err == nil {
			_, err = drain(stream)
		}
		wantFault(t, FromError(err), fault.CodeUnauthenticated)
		if got := info.ResponseTrailer().Get(headerCode); got != string(fault.CodeUnauthenticated) {
			t.Errorf("%s: the stream's code is %q", name, got)
		}
	}
}

// A backend may return the error of its own call to another node.
func TestErrorOfAnotherNodeIsPassedOn(t *testing.T) {
	w, n := solo(t)
	client, sent := w.client(identity.Operator, "", n), fault.New(fault.CodeNotFinalised, "far away").After(time.Second)
	var err error = sent
	for range 2 {
		n.backend.set(func(d *fakeBackend) { d.fail = err })
		_, err = client.Cluster.Members(t.Context(), &rppv1.MembersRequest{})
		same(t, "the call", FromError(err), sent)
	}
}

func same(t *testing.T, where string, got, want *fault.Error) {
	t.Helper()
	if got.Code != want.Code || got.Kind != want.Kind || got.Message != want.Message ||
		got.Remedy != want.Remedy || got.RetryAfter != want.RetryAfter {
		t.Errorf("%s: got %+v, want %+v", where, got, want)
	}
}

func TestStatusOfErrors(t *testing.T) {
	w, n := solo(t)
	n.backend.tenants[job(1)] = nil
	client := w.http(identity.Operator, "")
	want := map[fault.Kind]int{
		fault.Invalid: 400, fault.Unauthenticated: 401, fault.Denied: 403, fault.NotFound: 404, fault.Conflict: 409,
		fault.Exhausted: 429, fault.NoSpace: 507, fault.Unavailable: 503, fault.Rejected: 422, fault.Corrupt: 500, fault.Internal: 500,
	}
	for _, code := range fault.Codes() {
		n.backend.set(func(d *fakeBackend) { d.fail = fault.New(code, "x") })
		status, got, body := post(t, client, n, string(identity.ClusterMembers), "{}")
		expected := want[fault.KindOf(code)]
		if code == fault.CodeTooBig {
			expected = http.StatusRequestEntityTooLarge
		}
		if status != expected || got != string(code) || !strings.Contains(body, `"message":"x"`) {
			t.Errorf("%s: status %d, code %q, want %d: %s", code, status, got, expected, body)
		}
	}
}

// What is not meant for users stays in the log.
func TestForeignErrorsAreNotShown(t *testing.T) {
	w, n := solo(t)
	client := w.client(identity.Operator, "", n)
	n.backend.set(func(d *fakeBackend) { d.fail = errors.New("pebble: /secret/path: broken") })
	_, err := client.Cluster.Members(context.Background(), &rppv1.MembersRequest{})
	wantFault(t, err, fault.CodeInternal)
	if strings.Contains(err.Error(), "secret") {
		t.Errorf("the caller is told %q", err)
	}
}

// panicking is a Keys whose Coverage has a bug.
type panicking struct{ Keys }

func (panicking) Coverage(context.Context, Caller, *rppv1.CoverageRequest) (*rppv1.CoverageResponse, error) {
	panic("a bug with cell 1234567000")
}

func TestPanicFailsOneCall(t *testing.T) {
	w, n := solo(t, func(c *Config) { c.Keys = panicking{c.Keys} })
	client := w.client(identity.Operator, "", n)
	for range 2 {
		_, err := client.Keys.Coverage(context.Background(), &rppv1.CoverageRequest{})
		wantFault(t, err, fault.CodeInternal)
	}
	poll.True(t, "giving the slots back", func() bool { return n.admission.count(classSmall) == 0 })
}

func TestPanicIsLoggedWithoutValues(t *testing.T) {
	log, err := os.Create(filepath.Join(t.TempDir(), "log"))
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	w, n := solo(t, func(c *Config) { c.Keys, c.Log = panicking{c.Keys}, slog.New(slog.NewTextHandler(log, nil)) })
	_, err = w.client(identity.Operator, "", n).Keys.Coverage(t.Context(), &rppv1.CoverageRequest{})
	wantFault(t, err, fault.CodeInternal)
	b, _ := os.ReadFile(log.Name())
	if s := string(b); !strings.Contains(s, "a bug with cell ?") || !strings.Contains(s, "Coverage(...)") || strings.Contains(s, "0x") {
		t.Errorf("the log is %s", s)
	}
}

func TestFromErrorWithoutDetail(t *testing.T) {
	for _, c := range []struct {
		err  error
		code fault.Code
	}{
		{connect.NewError(connect.CodeInvalidArgument, "x"), fault.CodeField},
		{connect.NewError(connect.CodeResourceExhausted, "x"), fault.CodeTooBig},
		{connect.NewError(connect.CodeUnavailable, "x"), fault.CodeUnreachable},
		{connect.NewError(connect.CodeUnimplemented, "x"), fault.CodeVersion},
		{connect.NewError(connect.CodeOutOfRange, "x"), fault.CodeInternal},
		{context.Canceled, fault.CodeUnreachable},
		{errors.New("x"), fault.CodeUnreachable},
	} {
		if got := FromError(c.err); got.Code != c.code || !errors.Is(got, c.err) {
			t.Errorf("%v became %v, want %s around it", c.err, got, c.code)
		}
	}
	if FromError(nil) != nil {
		t.Error("nil became an error")
	}
}

// A newer release may have codes that this one does not know.
func TestFromErrorWithANewCode(t *testing.T) {
	sent := connect.NewError(connect.CodeUnavailable, "x")
	d, err := connectproto.NewErrorDetail(&rppv1.ErrorDetail{Code: "C599-new", RetryAfterMs: 5})
	if err != nil {
		t.Fatal(err)
	}
	sent = sent.WithDetail(d)
	if got := FromError(sent); got.Code != "C599-new" || got.Kind != fault.Unavailable || got.RetryAfter != 5*time.Millisecond {
		t.Errorf("got %+v", got)
	}
}
