package tracing

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync"
	"testing"
	"time"
)

// receiver takes spans as a collector does.
type receiver struct {
	mu    sync.Mutex
	paths []string      // guarded by mu
	spans []spanMessage // guarded by mu
}

func (r *receiver) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	var m exportRequest
	if req.Header.Get("Content-Type") != "application/json" || json.NewDecoder(req.Body).Decode(&m) != nil {
		w.WriteHeader(http.StatusBadRequest)
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.paths = append(r.paths, req.URL.Path)
	for _, a := range m.ResourceSpans {
		for _, b := range a.ScopeSpans {
			r.spans = append(r.spans, b.Spans...)
		}
	}
}

// What two nodes say of a job is one trace: all below the job's life, stages below the proof.
func TestSpansOfAJobAreOneTrace(t *testing.T) {
	r := &receiver{}
	s := httptest.NewServer(r)
	defer s.Close()
	job := [32]byte{0: 7, 16: 8, 31: 9}
	began := time.Unix(1_700_000_000, 0)
	for _, spans := range [][]Span{
		{{Name: "job", Whole: true, To: began.Add(time.Minute), Attributes: []string{"family", "pruning"}}},
		{{Name: "prove", To: began.Add(10 * time.Second), Steps: []Step{{"trace", time.Second}, {"open", 2 * time.Second}}}},
	} {
		tracer, err := Open(Options{Endpoint: s.URL, Log: slog.New(slog.DiscardHandler)})
		if err != nil {
			t.Fatal(err)
		}
		for _, x := range spans {
			x.Job, x.From = job, began
			tracer.Record(x)
		}
		tracer.Close()
	}
	byName := map[string]spanMessage{}
	for _, x := range r.spans {
		byName[x.Name] = x
		if x.TraceID != hex.EncodeToString(job[:16]) {
			t.Errorf("%s is of trace %s", x.Name, x.TraceID)
		}
	}
	if len(byName) != 4 {
		t.Fatalf("%d spans, want 4: %v", len(byName), byName)
	}
	for child, parent := range map[string]string{"prove": "job", "trace": "prove", "open": "prove"} {
		if byName[child].ParentSpanID != byName[parent].SpanID {
			t.Errorf("%s is not below %s", child, parent)
		}
	}
	if byName["job"].ParentSpanID != "" {
		t.Error("the job's life is below something")
	}
	if end := nanos(began.Add(8 * time.Second)); byName["trace"].End != end || byName["open"].Start != end {
		t.Error("the stages do not end with the proof")
	}
	if r.paths[0] != "/v1/traces" {
		t.Errorf("sent to %s", r.paths[0])
	}
}

// A collector that refuses is logged, and holds nobody up.
func TestCollectorRefuses(t *testing.T) {
	s := httptest.NewServer(http.NotFoundHandler())
	defer s.Close()
	var log bytes.Buffer
	tracer, err := Open(Options{Endpoint: s.URL + "/elsewhere", Log: slog.New(slog.NewTextHandler(&log, nil))})
	if err != nil {
		t.Fatal(err)
	}
	tracer.Record(Span{Job: [32]byte{1, 16: 1}, Name: "job", Whole: true})
	tracer.Close()
	if !strings.Contains(log.String(), "could not send traces") {
		t.Errorf("logged %q", log.String())
	}
}

// Without a collector nothing happens, at no cost.
func TestNoTracer(t *testing.T) {
	var none *Tracer
	if n := testing.AllocsPerRun(100, func() { none.Record(Span{Name: "job"}) }); n != 0 {
		t.Errorf("%v allocations", n)
	}
	if err := none.Close(); err != nil {
		t.Error(err)
	}
}
