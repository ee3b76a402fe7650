// Package auditlog writes and serves the audit log of a node. The log is a hash chain. The leader
// regularly records the head of each chain in the replicated state (an anchor), so a node notices
// when its log was rewritten or rolled back.
package auditlog
