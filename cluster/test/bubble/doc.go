// Package bubble runs a whole cluster in one process and in one bubble of testing/synctest, where
// an hour of virtual time takes about a second.
//
// The cluster runs the product's own Raft, gossip, state machine, leader, scheduler, workers and
// stores, and the node's parts commit and replica. Its disks lose what was not synced,
// and its network delays, loses and cuts messages. Only the devices (which prove by waiting), the
// verifier (which knows the one proof of each spec), the transport and the job handlers are
// stand-ins.
//
// A test makes a cluster with Start, puts it under Load, injects faults with Torment, and asks
// CheckAll what went wrong. The faults are a crash of one or all voters, a cut in one or both
// directions, a flapping link, a paused voter, a killed worker, a device that returns invalid
// proofs, and a wrong clock. Plant adds a deliberate bug, to show that the checks find it.
//
// A seed determines the plan of faults, the network conditions and the clients' choices. It does
// not determine the order of goroutines, so the same seed runs differently each time.
//
// One run of a voter (a life) owns the goroutines of its parts and one for each call that it
// answers. Close ends the cluster's goroutines, and Quiet ends those of the clients. The goroutines
// of a crashed voter end by themselves while its next life is already running.
package bubble
