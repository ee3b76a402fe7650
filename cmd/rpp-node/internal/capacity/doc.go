// Package capacity predicts how a fleet of devices would handle a load, finds the cheapest fleet
// that meets a target, and reports the work that a fleet has done (docs/operate/capacity.md). 'rpp-node
// capacity' calls it.
//
// A simulation runs the cluster's own scheduler, including admission control, on a virtual clock.
// Only the devices and the delays around them are modelled, with times sampled from a recording.
//
// Size needs no simulation. It asks the scheduler how it would split one job among idle workers. SizeWithLosses adds the
// simulated delays by spot machines.
//
// The package does no I/O. Simulations run in parallel, each with its own seed, and equal inputs
// give equal results. Every result that depends on a time that was not measured marks that time as
// assumed.
package capacity
