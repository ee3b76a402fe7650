// Package raft runs one member of the cluster's replicated log. It wraps hashicorp/raft and adds
// this project's rules for errors, faults, membership and shutdown.
//
// The node opens one member. The member drives a Machine and uses the stores of store/raftlog. Its
// network is either a Raft transport or a Stream of authenticated connections. Only this package
// and store/raftlog import the library.
//
// # Invariants
//
//   - Apply has three possible outcomes. The command was applied on this node (nil), it is certainly
//     not in the log (ErrNotLeader, ErrBusy, ErrTooBig, ErrClosed), or it may still commit later
//     (ErrUncertain). After ErrUncertain the caller repeats the command, so commands must be
//     idempotent.
//   - If a store fails or returns wrong data, this member stops. The library would either panic,
//     which ends the process, or continue. Instead, the goroutine that found the fault exits, OnFault
//     is called once, no further entry reaches the Machine, and every call returns ErrFaulted. The
//     node then stops. If the error is ErrCorrupt, it wipes its log and rejoins as a non-voter. The
//     same applies if Open finds a damaged store: the member never starts an election.
//   - A leader with a stalled Disk steps down if the other voters can continue without it, and a
//     stalled member does not start elections (stall.go). Slow votes lengthen the election timeout
//     (election.go).
//   - A membership change is refused if the voters that are reachable now would not form a majority
//     afterwards.
//   - ReadBarrier makes a leader's reads current: it confirms leadership, and waits until all
//     previously acknowledged entries are applied.
//
// # Workarounds
//
// Some behaviours of the library could leave a majority unable to commit, or break Raft's safety,
// so this package wraps the transport and the stores to correct them. Version 1.8.0 has them all:
//
//   - It backs off for a long time before it retries a follower that has recovered, and it goes on
//     sending in a term that has ended (contact.go).
//   - After a lost response, a follower refuses the entries that its snapshot includes or precedes,
//     and installs a snapshot that is older than its state (bridge.go).
//   - A follower's conflicting entries cost one round trip each, and survive a snapshot that
//     replaces them (conflict.go and cache.go).
//   - A heartbeat changes the term beside the main loop (heartbeat.go).
//   - A pipeline can deadlock after a refusal (pipeline_drain.go).
//   - A repeated transfer of leadership can make a member refuse all commands (transfer.go).
//   - It takes the snapshot that was stored last for the newest, even if that is older (machine.go).
//   - An exchange has a total time, however well it advances (progress.go).
//   - A voter that has missed a membership change does not vote for the new member (vote.go).
//
// # Autopilot
//
// The autopilot removes dead members and promotes new members. It is a small reconciler on the
// leader, and its decisions are a pure function of the known state. The raft-autopilot library is
// not used, for these reasons:
//
//   - It requests statistics from every server by RPC, although the leader's heartbeats already
//     provide the last contact and the last index.
//   - It mixes injected time with real time.
//   - It forgets members that the application does not list, and a leader that has just started
//     does not list all members.
//   - It can remove several servers in one round, but each removal should be committed first.
//
// # Goroutines
//
// The library runs a main loop, one goroutine for the Machine, one for snapshots, and on the leader
// two for each peer. The network transport has one for its listener and one for each accepted
// connection. This package adds one that forwards incoming requests, one for each call in progress,
// one for the autopilot and one that supervises leadership. All have exited when Close returns,
// except that after a fault, a call that the library never answers keeps its goroutine.
package raft
