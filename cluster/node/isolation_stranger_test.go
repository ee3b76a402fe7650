package node

import (
	"context"
	"encoding/base64"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"time"
)

// statusPortPages lists every request that the status port answers, apart from the console's static files.
var statusPortPages = []string{
	"GET /metrics", "GET /status/node", "GET /status/cluster", "GET /health", "GET /health/live", "GET /health/ready",
	"GET /events", "POST /call/Console/Viewer", "POST /call/Console/History",
}

// readStatusPorts lets the stranger read every page of every voter and worker that runs.
func (s *isolation) readStatusPorts() {
	for _, name := range s.names {
		if s.node(name) == nil {
			continue
		}
		handler := s.node(name).localPages()
		for _, page := range statusPortPages {
			method, path, _ := strings.Cut(page, " ")
			ctx, cancel := context.WithTimeout(s.ctx, 100*time.Millisecond) // This ends the stream of events.
			request, answer := httptest.NewRequestWithContext(ctx, method, "http://127.0.0.1"+path, strings.NewReader("{}")), httptest.NewRecorder()
			request.Header.Set("Content-Type", "application/json")
			handler.ServeHTTP(answer, request)
			cancel()
			if answer.Code != http.StatusOK && answer.Code != http.StatusServiceUnavailable {
				s.t.Errorf("%s of %s gives %d: %s", page, name, answer.Code, answer.Body)
			}
			s.stranger.keep(fmt.Sprint(page, " of ", name), answer.Body.Bytes(), nil)
		}
	}
}

// checkStranger checks that the status ports have shown a busy cluster, but no name of a tenant or a circuit, no
// idempotency key, and no ID of a job, a witness, a circuit or a user.
func (s *isolation) checkStranger() {
	for _, u := range s.users {
		secrets := u.secrets
		for _, id := range append(u.jobs, u.circuit) { // The console's JSON has bytes in base64.
			secrets = append(secrets, []byte(base64.StdEncoding.EncodeToString(id[:6])))
		}
		for _, secret := range secrets {
			for _, excerpt := range s.stranger.find(secret) {
				s.t.Errorf("%s has read %q of %s in %s", s.stranger.name, secret, u.name, excerpt)
			}
		}
		page, err := s.op.Page(s.ctx, s.leader().APIAddress(), "/metrics")
		if want := fmt.Sprintf("rpp_tenant_jobs_total{tenant=%q}", u.name); err != nil || !strings.Contains(string(page), want) {
			s.t.Errorf("an operator does not get %s: %v", want, err)
		}
	}
	for _, text := range []string{"rpp_runtime_proof_generation_latency_ms", `"backend_health"`, `"load": 1`, "data: {", "submissions were recently refused"} {
		if len(s.stranger.find([]byte(text))) == 0 {
			s.t.Errorf("%s has never read %q", s.stranger.name, text)
		}
	}
}
