package serve

import "rpp-node/cluster/network/identity/identitytest"

// These tests create many clusters, and none of them is about the cost of guessing a passphrase.
func init() { identitytest.SealCheaply() }
