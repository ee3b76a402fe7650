package tracing

import (
	"context"
	"log/slog"
	"net/http"
	"net/url"
	"time"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/sdk/resource"
	sdk "go.opentelemetry.io/otel/sdk/trace"
	"go.opentelemetry.io/otel/trace"

	"rpp-node/cluster/internal/base/stretch"
)

const (
	closeTimeout = 2 * time.Second // how long Close waits for the collector
	postTimeout  = 10 * time.Second
	batchTimeout = 2 * time.Minute // for all attempts to send one batch
	queuedSpans  = 8192            // wait meanwhile; further spans are dropped
)

// tracesPath is where collectors take traces by the protocol.
const tracesPath = "/v1/traces"

// Options say where spans go and whose they are.
type Options struct {
	Endpoint               string // URL of a collector that speaks OTLP over HTTP
	Headers                string // for each request, in the form of OTEL_EXPORTER_OTLP_HEADERS
	Cluster, Node, Version string
	Log                    *slog.Logger
}

// Tracer records spans. A nil one does nothing.
type Tracer struct {
	provider *sdk.TracerProvider
	tracer   trace.Tracer
	stop     context.CancelFunc // ends the retries of the exporter
}

// Open makes a tracer. It does not wait for the collector.
func Open(o Options) (*Tracer, error) {
	u, err := url.Parse(o.Endpoint)
	if err != nil {
		return nil, err
	}
	if u.Path == "" || u.Path == "/" {
		u.Path = tracesPath
	}
	headers, err := parseHeaders(o.Headers)
	if err != nil {
		return nil, err
	}
	open, stop := context.WithCancel(context.Background())
	e := &exporter{
		url: u.String(), headers: headers, log: o.Log, closed: open.Done(),
		client: &http.Client{Transport: &http.Transport{Proxy: http.ProxyFromEnvironment}, Timeout: postTimeout},
	}
	p := sdk.NewTracerProvider(
		sdk.WithBatcher(e, sdk.WithExportTimeout(batchTimeout), sdk.WithMaxQueueSize(queuedSpans)),
		sdk.WithIDGenerator(ids{}),
		sdk.WithSampler(sdk.AlwaysSample()),
		sdk.WithResource(resource.NewSchemaless(
			attribute.String("service.name", "rpp-node"), attribute.String("service.namespace", o.Cluster),
			attribute.String("service.instance.id", o.Node), attribute.String("service.version", o.Version),
		)),
	)
	return &Tracer{provider: p, tracer: p.Tracer("rpp-node"), stop: stop}, nil
}

// Close sends what is left, if the collector takes it at once.
func (t *Tracer) Close() error {
	if t == nil {
		return nil
	}
	t.stop()
	ctx, cancel := context.WithTimeout(context.Background(), stretch.Timeout(closeTimeout))
	defer cancel()
	t.provider.Shutdown(ctx) // the exporter has logged what went wrong
	return nil
}
