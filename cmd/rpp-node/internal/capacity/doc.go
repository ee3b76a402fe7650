// Package capacity says what a fleet would make of a load, which fleet is the cheapest for a
// target, and what a fleet has done (docs/capacity.md). 'rpp-node capacity' calls it.
//
// A run is the cluster's own scheduler, admission included, on a virtual clock. Only devices and the
// delays around them are models, and their times are drawn from a recording.
//
// No I/O. Runs go side by side, each from its own seed. What always holds: equal inputs give equal
// figures; a time that was not measured is called assumed wherever a figure rests on it.
package capacity
