// Package client has a cluster make proofs: submit, watch, fetch. It is for programs outside
// this module that validators write.
//
//	c, err := client.Open("me") // the directory that 'rpp-node join TOKEN --data me' made
//	proof, err := c.Prove(ctx, client.Request{Family: "pruning", Witness: witness})
//
// Calls are made again while nobody leads or answers, at the other nodes, and when the cluster
// has too much to do, as long as the context allows; what is submitted twice is one job. A
// proof that is fetched has been verified here, as the proof of what was submitted. Errors of the cluster are *fault.Error, with a
// stable code.
//
// A Client is safe for concurrent use. Its goroutines end with the calls.
package client
