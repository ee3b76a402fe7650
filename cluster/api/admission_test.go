package api

import (
	"context"
	"encoding/base64"
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"google.golang.org/protobuf/reflect/protoreflect"

	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/fault"
	"rpp-node/cluster/network/identity"
	"rpp-node/cluster/test/poll"
	"rpp-node/prover/platform/testenv"
)

// Bodies in memory are bounded: the one too many is refused, and there is capacity again when
// another call ends.
func TestBodyBytesAreBounded(t *testing.T) {
	w, n := solo(t, func(c *Config) { c.BodyBytes = 3 << 20 })
	n.backend.gate = make(chan struct{})
	client := w.client(identity.Validator, "one", n)
	big := func() error {
		_, err := client.Jobs.Submit(ctx, &rppv1.SubmitRequest{Family: "pruning", Witness: make([]byte, 2<<20)})
		return err
	}
	first := make(chan error)
	go func() { first <- big() }()
	poll.True(t, "the first call's arrival", func() bool { return n.backend.count() == 1 })
	if held := n.BodyBytesHeld(); held < 2<<20 || held > 2<<20+100 {
		t.Errorf("%d bytes held", held)
	}
	err := big()
	wantFault(t, err, fault.CodeOverload)
	if FromError(err).RetryAfter != overloadRetry {
		t.Errorf("retry after %v", FromError(err).RetryAfter)
	}
	status, code, _ := post(t, w.http(identity.Validator, "one"), n, string(identity.JobSubmit),
		`{"family":"pruning","witness":"`+base64.StdEncoding.EncodeToString(make([]byte, 2<<20))+`"}`)
	if status != http.StatusTooManyRequests || code != string(fault.CodeOverload) {
		t.Errorf("JSON: status %d, code %s", status, code)
	}
	close(n.backend.gate)
	if err := <-first; err != nil {
		t.Fatal(err)
	}
	poll.True(t, "giving the bytes back", func() bool { return n.BodyBytesHeld() == 0 })
	if err := big(); err != nil {
		t.Fatal(err)
	}
}

// A body of unknown length is counted as it comes.
func TestBodyWithoutALengthIsCounted(t *testing.T) {
	w, n := solo(t, func(c *Config) { c.BodyBytes = 1 << 20 })
	r, err := http.NewRequest("POST", "https://"+n.address+string(identity.JobSubmit), io.LimitReader(zeros{}, 2<<20))
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("Content-Type", "application/proto")
	res, err := w.http(identity.Validator, "one").Do(r)
	if err != nil {
		t.Fatal(err)
	}
	defer res.Body.Close()
	if res.StatusCode != http.StatusTooManyRequests || res.Header.Get(headerCode) != string(fault.CodeOverload) {
		t.Errorf("status %d, code %s", res.StatusCode, res.Header.Get(headerCode))
	}
	poll.True(t, "giving the bytes back", func() bool { return n.BodyBytesHeld() == 0 })
}

type zeros struct{}

func (zeros) Read(p []byte) (int, error) {
	clear(p)
	return len(p), nil
}

// Every route refuses a body that is longer than its messages can be, declared or not, at
// a follower as well.
func TestBodiesThatAreTooLong(t *testing.T) {
	w, n := solo(t)
	follower := w.node(identity.Voter)
	clients := map[identity.Role]*http.Client{}
	for path, rt := range routes {
		if rt.class == classStream || rt.bodyBytesMax > 1<<20 {
			continue
		}
		role := identity.Anonymous
		for _, r := range everyRole {
			if identity.ScopeOf(r, rt.action) == identity.All {
				role = r
			}
		}
		if clients[role] == nil {
			clients[role] = w.http(role, "")
		}
		for _, at := range []*node{n, follower} {
			if at == follower && (rt.target == leaderDirect || rt.target == leaderForwarded && role.Node()) {
				continue // it sends the caller to the leader, and reads nothing
			}
			for _, declared := range []bool{true, false} {
				body := io.LimitReader(zeros{}, rt.bodyLimit("json")+1)
				r, err := http.NewRequest("POST", "https://"+at.address+path, body)
				if err != nil {
					t.Fatal(err)
				}
				if declared {
					r.ContentLength = rt.bodyLimit("json") + 1
				}
				r.Header.Set("Content-Type", "application/json")
				res, err := clients[role].Do(r)
				if err != nil {
					t.Fatal(err)
				}
				res.Body.Close()
				if res.StatusCode != http.StatusRequestEntityTooLarge || res.Header.Get(headerCode) != string(fault.CodeTooBig) {
					t.Errorf("%s, declared %v: status %d, code %q", path, declared, res.StatusCode, res.Header.Get(headerCode))
				}
			}
		}
	}
	if n.backend.count() != 0 {
		t.Error("the backend was called")
	}
}

func TestWitnessOfTheGreatestSizePasses(t *testing.T) {
	testenv.FullOnly(t, "moves 64 MiB")
	w, n := solo(t)
	client := w.client(identity.Validator, "one", n)
	for size, code := range map[int]fault.Code{WitnessBytesMax: "", WitnessBytesMax + 1: fault.CodeTooBig} {
		_, err := client.Jobs.Submit(ctx, &rppv1.SubmitRequest{Family: "pruning", Witness: make([]byte, size)})
		if code == "" && err != nil {
			t.Error(err)
		} else if code != "" {
			wantFault(t, err, code)
		}
	}
}

// One caller has at most its share of streams; others are not affected.
func TestStreamsOfOneCaller(t *testing.T) {
	w, n := solo(t)
	n.backend.tenants[job(1)] = []string{"one", "two"}
	n.backend.watch = make(chan *rppv1.WatchResponse)
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	var ends sync.WaitGroup
	watch := func(client *Client) {
		ends.Go(func() { // the call returns with the first message, or with ctx
			if s, err := client.Jobs.Watch(ctx, &rppv1.WatchRequest{Id: digest(1)}); err == nil {
				s.Close()
			}
		})
	}
	client := w.client(identity.Validator, "one", n)
	for range streamSlotsPerCaller {
		watch(client)
	}
	poll.True(t, "opening the streams", func() bool { return n.admission.count(classStream) == streamSlotsPerCaller })
	// HTTP/2 itself bounds the streams of one connection: ask for the same caller directly.
	if _, err := n.admission.acquire(classStream, n.backend.lastCaller().Identity); !fault.Is(err, fault.CodeOverload) {
		t.Errorf("one stream more: %v", err)
	}
	watch(w.client(identity.Validator, "two", n))
	poll.True(t, "another caller's stream", func() bool { return n.admission.count(classStream) == streamSlotsPerCaller+1 })
	cancel()
	ends.Wait()
	poll.True(t, "ending the streams", func() bool { return n.admission.count(classStream) == 0 })
	n.backend.watched.Wait()
	if callers := n.admission.poolFor(classStream, identity.Validator).callsByCaller; len(callers) != 0 {
		t.Errorf("%d callers are remembered", len(callers))
	}
}

func TestSlotsOfEveryClass(t *testing.T) {
	for c, limits := range limitsByClass(1 << 20) {
		a := newAdmission(1 << 20)
		permits := takeSlots(a, callClass(c), identity.Operator, "")
		if len(permits) != limits.slots {
			t.Errorf("class %d: %d calls entered, want %d", c, len(permits), limits.slots)
		}
		if err := permits[0].addReceivedBytes(limits.bytes); err != nil {
			t.Errorf("class %d: %v", c, err)
		}
		if err := permits[1].addReceivedBytes(1); !fault.Is(err, fault.CodeOverload) {
			t.Errorf("class %d: a byte too many: %v", c, err)
		}
	}
}

// A tenant takes half of a class at most, however many people call for it.
func TestSlotsOfATenant(t *testing.T) {
	a := newAdmission(1 << 20)
	loud := takeSlots(a, classLarge, identity.Validator, "loud")
	if len(loud) != largeSlots/2 {
		t.Errorf("%d calls of one tenant, want %d", len(loud), largeSlots/2)
	}
	if _, err := a.acquire(classLarge, identity.Identity{Role: identity.Validator, Tenant: "quiet"}); err != nil {
		t.Errorf("another tenant: %v", err)
	}
	for _, permit := range loud {
		permit.release()
	}
	if n := a.count(classLarge); n != 1 {
		t.Errorf("%d calls are counted, want 1", n)
	}
}

// JSON is written by people: what is misspelt is refused.
func TestStrictJSON(t *testing.T) {
	w, n := solo(t)
	client := w.http(identity.Operator, "")
	for body, ok := range map[string]bool{
		`{}`:                            true,
		`{"limit":5}`:                   true,
		`{"limits":5}`:                  false,
		`{"limit":-1}`:                  false,
		`{"limit":1} {}`:                false,
		`[]`:                            false,
		``:                              false,
		`{"limit":1,"limit":2}`:         false,
		strings.Repeat(`{"a":`, 10_000): false,
	} {
		if status, _, text := post(t, client, n, string(identity.JobList), body); (status == http.StatusOK) != ok || !ok && status != http.StatusBadRequest {
			t.Errorf("%.40s: status %d: %s", body, status, text)
		}
	}
}

// Every route × arbitrary JSON: an answer or a refusal, never a crash or a failure.
func FuzzJSON(f *testing.F) {
	_, n := solo(f)
	n.Identity = func(context.Context) identity.Identity {
		return identity.Identity{Role: identity.Operator, NotAfter: time.Now().Add(time.Hour)}
	}
	var unary []string
	for _, path := range Routes() {
		if routes[path].class != classStream && identity.ScopeOf(identity.Operator, routes[path].action) != identity.None {
			unary = append(unary, path)
		}
	}
	for i := range unary {
		f.Add(uint8(i), `{}`)
	}
	procedures(func(path string, m protoreflect.MethodDescriptor) {
		if i := slices.Index(unary, path); i >= 0 {
			f.Add(uint8(i), sampleRequest(f, m.Input().Fields()))
		}
	})
	f.Fuzz(func(t *testing.T, which uint8, body string) {
		path := unary[int(which)%len(unary)]
		r, err := http.NewRequest("POST", path, strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		r.Header.Set("Content-Type", "application/json")
		w := newRecorder()
		n.Server.ServeHTTP(w, r)
		if w.status >= 500 {
			t.Fatalf("%s %q: status %d: %s", path, body, w.status, w.text.String())
		}
	})
}

// sampleRequest returns JSON that has only the given fields of a request, because the decoder refuses any other field.
func sampleRequest(t testing.TB, fields protoreflect.FieldDescriptors) string {
	samples := map[string]any{
		"id": digest(1), "tenant": "one", "family": "pruning", "limit": 1, "node": "w1", "role": "voter",
		"kind": "spec", "subject": "x", "families": []string{"pruning"}, "weight": 1, "reason": "x", "fetched": true,
	}
	maps.DeleteFunc(samples, func(field string, _ any) bool { return fields.ByJSONName(field) == nil })
	if id := fields.ByJSONName("id"); id != nil && id.Kind() == protoreflect.Uint64Kind {
		samples["id"] = 1
	}
	body, err := json.Marshal(samples)
	if err != nil {
		t.Fatal(err)
	}
	return string(body)
}

// recorder is a response that keeps what was written.
type recorder struct {
	header http.Header
	status int
	text   strings.Builder
}

func newRecorder() *recorder { return &recorder{header: http.Header{}, status: http.StatusOK} }

func (r *recorder) Header() http.Header         { return r.header }
func (r *recorder) WriteHeader(status int)      { r.status = status }
func (r *recorder) Write(p []byte) (int, error) { return r.text.Write(p) }

// response is what was written, as a client gets it.
func (r *recorder) response(req *http.Request) *http.Response {
	return &http.Response{
		StatusCode: r.status, Header: r.header, Request: req, ProtoMajor: 2,
		Body: io.NopCloser(strings.NewReader(r.text.String())), ContentLength: int64(r.text.Len()),
	}
}
