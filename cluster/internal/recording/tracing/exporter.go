package tracing

import (
	"context"
	"log/slog"
	"net/http"
	"strconv"
	"time"

	"go.opentelemetry.io/otel/attribute"
	sdk "go.opentelemetry.io/otel/sdk/trace"
)

// exporter posts spans to a collector in the protocol's JSON form. (The library's exporters
// bring all of gRPC along.) A batch is retried while the collector is unreachable or asks for a
// retry. Spans that the collector does not take in the end are logged and dropped.
type exporter struct {
	url     string
	headers http.Header
	client  *http.Client
	log     *slog.Logger
	closed  <-chan struct{} // ends the retries
}

// The protocol's messages, as far as we fill them in: opentelemetry.io/docs/specs/otlp.
type (
	exportRequest struct {
		ResourceSpans []resourceSpans `json:"resourceSpans"`
	}
	resourceSpans struct {
		Resource struct {
			Attributes []keyValue `json:"attributes"`
		} `json:"resource"`
		ScopeSpans []scopeSpans `json:"scopeSpans"`
	}
	scopeSpans struct {
		Scope struct {
			Name string `json:"name"`
		} `json:"scope"`
		Spans []spanMessage `json:"spans"`
	}
	spanMessage struct {
		TraceID      string     `json:"traceId"`
		SpanID       string     `json:"spanId"`
		ParentSpanID string     `json:"parentSpanId,omitempty"`
		Name         string     `json:"name"`
		Kind         int        `json:"kind"`
		Start        string     `json:"startTimeUnixNano"`
		End          string     `json:"endTimeUnixNano"`
		Attributes   []keyValue `json:"attributes,omitempty"`
	}
	keyValue struct {
		Key   string `json:"key"`
		Value struct {
			String string `json:"stringValue"`
		} `json:"value"`
	}
)

// kindInternal is a span that is neither end of a call.
const kindInternal = 1

// ExportSpans implements sdk.SpanExporter.
func (e *exporter) ExportSpans(ctx context.Context, spans []sdk.ReadOnlySpan) error {
	if len(spans) == 0 {
		return nil
	}
	if err := e.send(ctx, request(spans)); err != nil {
		e.log.Warn("could not send traces", "spans", len(spans), "error", err)
	}
	return nil
}

// Shutdown implements sdk.SpanExporter.
func (e *exporter) Shutdown(context.Context) error {
	e.client.CloseIdleConnections()
	return nil
}

// request puts spans of one tracer into a message.
func request(spans []sdk.ReadOnlySpan) exportRequest {
	var scope scopeSpans
	scope.Scope.Name = spans[0].InstrumentationScope().Name
	for _, s := range spans {
		m := spanMessage{
			TraceID: s.SpanContext().TraceID().String(), SpanID: s.SpanContext().SpanID().String(), Name: s.Name(), Kind: kindInternal,
			Start: nanos(s.StartTime()), End: nanos(s.EndTime()), Attributes: keyValues(s.Attributes()),
		}
		if s.Parent().SpanID().IsValid() {
			m.ParentSpanID = s.Parent().SpanID().String()
		}
		scope.Spans = append(scope.Spans, m)
	}
	all := resourceSpans{ScopeSpans: []scopeSpans{scope}}
	all.Resource.Attributes = keyValues(spans[0].Resource().Attributes())
	return exportRequest{[]resourceSpans{all}}
}

func nanos(t time.Time) string { return strconv.FormatInt(t.UnixNano(), 10) }

func keyValues(list []attribute.KeyValue) (out []keyValue) {
	for _, a := range list {
		k := keyValue{Key: string(a.Key)}
		k.Value.String = a.Value.String()
		out = append(out, k)
	}
	return out
}
