// Package capacity predicts how a fleet of devices would handle a load, finds the cheapest fleet that meets a target,
// and reports the work that a fleet has done (docs/operate/capacity.md). 'rpp-node capacity' calls it.
//
// A kind is a set of devices that are alike, and a fleet has a count for each kind. A job kind is a set of jobs that
// take the same time. The package first finds the time of each job kind on each kind (measured.go, estimate.go and
// timing.go), and then compares fleets by simulating them (study.go).
//
// A run is one simulation of one fleet. It executes the cluster's own scheduler, including admission control, on a
// virtual clock (run.go). Only the devices and the delays around them are modelled, with times sampled from a
// recording.
//
// Size needs no simulation. It asks the scheduler how it would split one job among idle workers. SizeWithLosses adds
// the simulated delays that the loss of spot machines causes.
//
// The package does no I/O. Runs execute in parallel, each with its own seed, and equal inputs give equal results. Every
// result that depends on a time that was not measured marks that time as assumed.
package capacity
