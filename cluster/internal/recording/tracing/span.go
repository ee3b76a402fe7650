package tracing

import (
	"context"
	"encoding/binary"
	"encoding/hex"
	"math/rand/v2"
	"time"

	"go.opentelemetry.io/otel/attribute"
	"go.opentelemetry.io/otel/trace"
)

// Span is something that has happened to a job.
type Span struct {
	Job      [32]byte
	Name     string
	From, To time.Time
	// Whole marks the root span, which covers the job's whole life. All other spans of the job are its children.
	Whole bool
	// Attributes has alternating names and values.
	Attributes []string
	// Steps are consecutive parts of the span. The last step ends at To, so their durations give their start times.
	Steps []Step
}

// Step is a part of a span.
type Step struct {
	Name string
	Took time.Duration
}

// Record hands a span over to be sent.
func (t *Tracer) Record(s Span) {
	if t == nil {
		return
	}
	life := lifeOf(s.Job)
	ctx := context.WithValue(context.Background(), lifeKey{}, life)
	if !s.Whole {
		ctx = trace.ContextWithRemoteSpanContext(ctx, life)
	}
	attributes := []attribute.KeyValue{attribute.String("rpp.job", hex.EncodeToString(s.Job[:]))}
	for i := 0; i+1 < len(s.Attributes); i += 2 {
		attributes = append(attributes, attribute.String("rpp."+s.Attributes[i], s.Attributes[i+1]))
	}
	ctx, span := t.tracer.Start(ctx, s.Name, trace.WithTimestamp(s.From), trace.WithAttributes(attributes...))
	at := s.To
	for _, step := range s.Steps {
		at = at.Add(-step.Took)
	}
	for _, step := range s.Steps {
		_, part := t.tracer.Start(ctx, step.Name, trace.WithTimestamp(at))
		at = at.Add(step.Took)
		part.End(trace.WithTimestamp(at))
	}
	span.End(trace.WithTimestamp(s.To))
}

// lifeOf is the span of a job's whole life, as every node knows it.
func lifeOf(job [32]byte) trace.SpanContext {
	return trace.NewSpanContext(trace.SpanContextConfig{
		TraceID: trace.TraceID(job[:16]), SpanID: trace.SpanID(job[16:24]), TraceFlags: trace.FlagsSampled, Remote: true,
	})
}

type lifeKey struct{}

// ids gives spans without a parent the IDs of their job's life.
type ids struct{}

func (ids) NewIDs(ctx context.Context) (trace.TraceID, trace.SpanID) {
	life := ctx.Value(lifeKey{}).(trace.SpanContext)
	return life.TraceID(), life.SpanID()
}

func (ids) NewSpanID(context.Context, trace.TraceID) (id trace.SpanID) {
	binary.LittleEndian.PutUint64(id[:], rand.Uint64()|1) // zero is none
	return id
}
