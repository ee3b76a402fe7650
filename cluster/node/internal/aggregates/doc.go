// Package aggregates implements AggregateService on the leader. It submits, shows and cancels aggregations, and shows
// and removes histories. The leader decides what an aggregation's tree is, and when each node is submitted.
//
// The API layer has checked that the caller may act for the tenant of a request. An aggregation of another tenant gets
// the same answer as an aggregation that does not exist.
package aggregates
