package tracing

import (
	"bytes"
	"context"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"syscall"
	"testing"
	"testing/synctest"
	"time"
)

// answer is one response of a collector. Status 0 is a refused connection.
type answer struct {
	status           int
	retryAfter, body string
}

// scripted is a collector that gives its answers in order, and repeats the last.
type scripted struct {
	answers []answer
	began   time.Time
	seconds []int // when each request came
}

func (s *scripted) RoundTrip(*http.Request) (*http.Response, error) {
	a := s.answers[min(len(s.seconds), len(s.answers)-1)]
	s.seconds = append(s.seconds, int(time.Since(s.began)/time.Second))
	if a.status == 0 {
		return nil, syscall.ECONNREFUSED
	}
	return &http.Response{StatusCode: a.status, Header: http.Header{"Retry-After": {a.retryAfter}}, Body: io.NopCloser(strings.NewReader(a.body))}, nil
}

func TestRetries(t *testing.T) {
	ok := answer{status: 200, body: `{"partialSuccess":{}}`}
	for name, c := range map[string]struct {
		answers []answer
		seconds []int
		lost    bool
		logged  string
	}{
		"restart":         {answers: []answer{{}, {status: 502}, {status: 504}, ok}, seconds: []int{0, 1, 3, 7}},
		"seconds to wait": {answers: []answer{{status: 503, retryAfter: "9"}, ok}, seconds: []int{0, 9}},
		"date to wait":    {answers: []answer{{status: 429, retryAfter: "Sat, 01 Jan 2000 00:00:20 GMT"}, ok}, seconds: []int{0, 20}},
		"outage":          {answers: []answer{{status: 503}}, seconds: []int{0, 1, 3, 7, 15, 30, 45}, lost: true},
		"refusal":         {answers: []answer{{status: 400}, ok}, seconds: []int{0}, lost: true},
		"server error":    {answers: []answer{{status: 500}, ok}, seconds: []int{0}, lost: true},
		"partial success": {
			answers: []answer{{status: 200, body: `{"partialSuccess":{"rejectedSpans":"3","errorMessage":"old"}}`}},
			seconds: []int{0}, logged: "rejected_spans=3 message=old",
		},
	} {
		synctest.Test(t, func(t *testing.T) {
			var log bytes.Buffer
			collector := &scripted{answers: c.answers, began: time.Now()}
			e := &exporter{url: "http://collector.invalid", client: &http.Client{Transport: collector}, log: slog.New(slog.NewTextHandler(&log, nil))}
			ctx, cancel := context.WithTimeout(t.Context(), 50*time.Second)
			defer cancel()
			err := e.send(ctx, exportRequest{})
			if (err != nil) != c.lost || !slices.Equal(collector.seconds, c.seconds) {
				t.Errorf("%s: %v after requests at %v s, want requests at %v s", name, err, collector.seconds, c.seconds)
			}
			if !strings.Contains(log.String(), c.logged) || c.logged == "" && log.Len() > 0 {
				t.Errorf("%s: logged %q, want %q", name, &log, c.logged)
			}
		})
	}
}

func TestHeadersReachTheCollector(t *testing.T) {
	got := make(chan http.Header, 1)
	s := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { got <- r.Header }))
	defer s.Close()
	tracer, err := Open(Options{Endpoint: s.URL, Headers: "authorization=Bearer%20a+b==, X-Scope = one%2Ctwo,", Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	tracer.Record(Span{Job: [32]byte{1, 16: 1}, Name: "job", Whole: true})
	tracer.Close()
	if h := <-got; h.Get("Authorization") != "Bearer a+b==" || h.Get("X-Scope") != "one,two" {
		t.Errorf("the collector got %v", h)
	}
	for _, bad := range []string{"secret", "a b=secret", "a=secret%0d%0ab", "a=secret%"} {
		if _, err := Open(Options{Endpoint: s.URL, Headers: bad}); err == nil || strings.Contains(err.Error(), "secret") {
			t.Errorf("headers %q: %v", bad, err)
		}
	}
}
