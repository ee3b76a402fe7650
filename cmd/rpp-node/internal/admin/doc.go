// Package admin implements the operator's commands 'rpp-node cluster', 'root', 'audit' and 'renew':
// status, members, join tokens, dual control, quarantine, upgrades, the sealed root CA and
// the audit log. Other commands use it to open a sealed root, and to read audit records.
package admin
