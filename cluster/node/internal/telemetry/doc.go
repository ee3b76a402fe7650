// Package telemetry collects what a node observes about its work: metrics, error rates for its
// health, and traces.
package telemetry
