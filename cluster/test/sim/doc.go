// Package sim is a deterministic simulator of a whole cluster. It runs in one goroutine, and the
// same seed always gives exactly the same run. It is the lowest of the three layers of cluster
// tests (cluster/test/README.md).
//
// All decisions are made by the product's own code: the leader (cluster/internal/leader/leaderstate and
// scheduler), the workers (cluster/internal/workerstate), the messages between them, submissions
// and receipts (cluster/internal/leader/majority), and the replicated state (cluster/state/fsm). The rest is a model:
//
//   - a log that is replicated in the manner of Raft;
//   - a network that delays, drops and duplicates messages, and has partitions;
//   - disks that hang, or lose data that was not synced;
//   - clocks that disagree and jump;
//   - processes that pause or die, and workers that are replaced;
//   - devices that are slow, return wrong results or crash;
//   - clients that retry, and that register circuits which are evicted, removed or expire;
//   - clients that aggregate jobs, append to histories and cancel, with a planner that only pairs job IDs;
//   - callers of attached jobs that vanish, return, or feed slowly or wrongly;
//   - greedy tenants with jobs from 10 ms to an hour, on workers of three sizes;
//   - groups of up to 16 devices that work in steps, pass witnesses on, gain and lose members, hang, fail to connect, and
//     compare their results.
//
// A run has two phases. The first phase injects a mix of faults that the seed selects. It never
// destroys more replicas than the design tolerates. The second phase repairs enough nodes for the
// cluster to work, and every accepted job must then end. An oracle checks the cluster's behaviour
// in both phases. It distinguishes violations from findings, which only waste time.
//
// Only tests use the package. They call Run with a seed. Seams lets a test wrap a component, to
// plant a bug that the oracle must detect.
//
// The package starts no goroutines, reads no clock, does not depend on the iteration order of
// maps, and takes all randomness from the seed. A time is the duration since the start of the run.
package sim
