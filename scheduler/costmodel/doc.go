// Package costmodel predicts the memory and the time of a proof from a few numbers about its job and its devices. It
// keeps no state, and knows nothing of queues or leases.
//
//   - Plans lists the ways in which a device can make a proof, with the memory and the speed of each.
//   - SplitProfile says how a proof divides among a group of devices, and Cut is such a division.
//   - Serial is the work that a split adds, and that runs on only one thread.
//   - Host says how fast a worker receives and passes on the data of a split.
//
// The scheduler decides by these predictions. Package splitmodel follows a split step by step instead, so that the
// simulator can check them.
package costmodel
