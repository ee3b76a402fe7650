// Package catalog finds the circuit of a job, which is that of a built-in family, one that a tenant has
// registered, or a program of aggregates. Release, serving, incidents and disputes therefore take one path
// for all kinds.
//
// The catalog decides nothing about access. Its callers have found the job in the replicated state.
package catalog
