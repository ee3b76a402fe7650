// Package estimate predicts how long this machine takes to prove a user's circuit. It proves the
// circuit on short tables of zeros, whose values do not change the work, and scales the time of
// each stage to the real heights. Grinding is added from a measured rate of hashing. The package
// also predicts the size of the proof.
//
// 'rpp-node circuits inspect' calls it. The only goroutines are those of the device.
package estimate
