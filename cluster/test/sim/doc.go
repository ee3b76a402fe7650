// Package sim runs a whole cluster in one goroutine, from one seed, bit by bit the same
// every time. It is layer L0 of the tests (docs/testing.md).
//
// What decides is the product's own: the leader (cluster/internal/leaderstate, with scheduler), the
// workers (cluster/internal/workerstate), the messages between them, submits and receipts
// (cluster/release), and cluster/fsm. What surrounds it is a model: a log that is replicated as
// Raft does it, a network that delays, drops, doubles and cuts, disks that lose what was not
// synced or that hang, clocks that disagree and jump, processes that stop and die, workers that are
// replaced, devices that are slow, wrong or crash, clients that try again.
//
// A run has two phases. In the first, faults are injected, in a mix that the seed draws;
// never more copies are destroyed than the design tolerates. In the second a core is
// healed, and every accepted job must come to its end. An oracle watches all the time.
//
// Tests call it (and nothing else): Run for a seed. Pieces that are injected can be wrapped
// (Seams), which is how bugs are planted that the oracle must catch.
//
// What always holds: no goroutine, no clock, no order of a map, no randomness but the
// seed's. Times are durations since the start of the run.
package sim
