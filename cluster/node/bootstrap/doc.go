// Package bootstrap prepares a data directory before its node starts. Found makes the first voter
// of a cluster, Join adds a node or a user with a token, and Recover makes a voter from a backup.
// SignIssuerIn and ReadAnchor work on the directory of a stopped node.
//
// Found, Join and Recover write the membership file last, so each can be interrupted and repeated.
package bootstrap
