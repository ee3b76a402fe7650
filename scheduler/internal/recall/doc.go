// Package recall decides which helpers of split proofs must give up their devices for other work. To recall a helper is
// to cancel its lease, after which the rest of its group repeats its work.
//
// The scheduler describes its groups in a State, and each job that wants devices in a Claim. Decide returns the recalls,
// and the scheduler carries them out. The package keeps no state, and changes none of its arguments.
//
// A recalled helper needs some time to leave, and a claim is stated again in every step until its job has the devices.
// Claims need no memory of earlier recalls, because a leaving helper is part of the State: it serves a claim at no cost.
// For example, if three jobs wait and one helper is leaving, Decide recalls two more. In the next step it recalls none.
package recall
