// Package reports holds what the nodes have reported about themselves to the leader, and detects
// two processes that run with one node's identity. The data is not replicated: a new leader
// receives new reports within seconds. Package reporting sends and answers the reports.
package reports
