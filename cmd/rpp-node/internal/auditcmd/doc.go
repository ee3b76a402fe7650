// Package auditcmd implements 'rpp-node audit', which shows, exports and verifies the audit log of
// a node. The incident commands and the console use it to read audit records.
package auditcmd
