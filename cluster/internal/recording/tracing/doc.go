// Package tracing exports a trace of each job to an OpenTelemetry collector, if one is configured. A
// trace has spans for the job's submission, queueing, leases, proving stages, verifications and release.
//
// Every node sends its own spans. The trace ID and the root span's ID are derived from the job's ID,
// so the collector can join the spans, and no trace context has to be sent with a job. The node creates
// a Tracer and records spans with it. Without a collector, the Tracer is nil and its methods do nothing.
//
// A Tracer has one goroutine, which exits on Close. Spans that the collector does not accept in time
// are dropped, so a job never waits for the collector.
package tracing
