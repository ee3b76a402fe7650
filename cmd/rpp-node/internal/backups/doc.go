// Package backups has the commands that write, check, extract and restore a backup. 'rpp-node recover' shares their flags and
// their report of a damaged backup.
package backups
