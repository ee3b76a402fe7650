// Package policy keeps the cluster settings. Every voter proposes the values of its configuration, and the leader
// decides, commits and audits the values that apply. The rules are in cluster/internal/settings.
//
// Code that decides for the whole cluster reads these settings from Keeper.Config, never from the node's own configuration.
package policy
