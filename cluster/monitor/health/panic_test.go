package health

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus"
)

type panickingCollector string

func (panickingCollector) Describe(chan<- *prometheus.Desc)   {}
func (c panickingCollector) Collect(chan<- prometheus.Metric) { panic(string(c)) }

func TestPanicOfACollectorShowsNoValues(t *testing.T) {
	const cell = "1234567000"
	registry := prometheus.NewRegistry()
	registry.MustRegister(panickingCollector(cell))
	w := httptest.NewRecorder()
	Handler(Sources{Metrics: registry}, asOperator).ServeHTTP(w, httptest.NewRequest(http.MethodGet, "http://127.0.0.1/metrics", nil))
	if body := w.Body.String(); !strings.Contains(body, "panic_test.go:") || strings.Contains(body, cell) || strings.Contains(body, "0x") {
		t.Errorf("the response is %d: %s", w.Code, body)
	}
}
