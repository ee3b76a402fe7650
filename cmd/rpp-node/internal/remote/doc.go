// Package remote connects a command to a cluster.
//
// A command that calls the API embeds Flags, which selects the identity and the node addresses,
// applies the timeout, and renews a user's certificate before it expires. The package also waits
// for a healthy cluster and prints health findings.
package remote
