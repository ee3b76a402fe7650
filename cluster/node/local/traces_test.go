package local

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"testing"

	"rpp-node/cluster/config"
)

// What happens to a job arrives at the collector as one trace, from whichever node it is.
func TestTraceOfAJob(t *testing.T) {
	t.Parallel()
	type span struct{ TraceID, SpanID, ParentSpanID, Name string }
	var mu sync.Mutex
	var spans []span
	collector := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var m struct {
			ResourceSpans []struct{ ScopeSpans []struct{ Spans []span } }
		}
		if err := json.NewDecoder(r.Body).Decode(&m); err != nil || r.URL.Path != "/v1/traces" {
			t.Errorf("%s: %v", r.URL.Path, err)
		}
		mu.Lock()
		defer mu.Unlock()
		for _, a := range m.ResourceSpans {
			for _, b := range a.ScopeSpans {
				spans = append(spans, b.Spans...)
			}
		}
	}))
	defer collector.Close()
	ctx, w := start(t, 1, 1, func(o *Options) {
		usual := o.Adapt
		o.Adapt = func(name string, c *config.Config) {
			usual(name, c)
			c.Log.Traces = collector.URL
		}
	})
	job, _, err := proofOf(ctx, w.validator(ctx, t, "acme"), w.witness(t))
	if err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil { // sends what is left
		t.Fatal(err)
	}
	mu.Lock()
	defer mu.Unlock()
	life := slices.IndexFunc(spans, func(s span) bool { return s.Name == "job" })
	if life < 0 {
		t.Fatalf("job %x has no span of its own: %v", job.Id, spans)
	}
	stages := 0
	for _, name := range []string{"submit", "queue", "lease", "prove", "verify", "release"} {
		i := slices.IndexFunc(spans, func(s span) bool { return s.Name == name })
		if i < 0 {
			t.Errorf("no span %q: %v", name, spans)
			continue
		}
		if spans[i].TraceID != spans[life].TraceID || spans[i].ParentSpanID != spans[life].SpanID {
			t.Errorf("%q is not below the job", name)
		}
		for _, s := range spans {
			if name == "prove" && s.ParentSpanID == spans[i].SpanID {
				stages++
			}
		}
	}
	if stages < 3 {
		t.Errorf("%d stages of the proof", stages)
	}
}
