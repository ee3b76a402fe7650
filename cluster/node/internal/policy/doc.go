// Package policy keeps the cluster settings. The founder stores the first values, an operator changes them with a
// command, and the leader applies them. The rules are in cluster/internal/settings.
//
// Code that decides for the whole cluster reads these settings from the Keeper, never from the node's own configuration.
package policy
