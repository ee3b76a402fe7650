// Package catalog finds the circuit of a job, whether it belongs to a built-in family or a tenant has
// registered it. Release, serving, incidents and disputes therefore take one path for both kinds.
//
// The catalog decides nothing about access. Its callers have found the job in the replicated state.
package catalog
