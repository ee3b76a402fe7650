// Package policy keeps the cluster settings. An operator sets them with a command, every voter proposes the values of
// its configuration, and the leader decides, commits and audits the values that apply. The rules are in
// cluster/internal/settings.
//
// Code that decides for the whole cluster reads these settings from the Keeper, never from the node's own configuration.
package policy
