// Package fsm is the cluster's replicated state machine. It records the accepted jobs, the
// released proofs, the current circuit keys, the tenants' registered circuits, aggregations and
// histories, the tenants' limits and usage, the members and the quarantine.
// It stores only the digests of witnesses, proofs, keys and circuits, never their contents.
//
// A job is a request for one proof, and each tenant's interest in it is a Subscription. The job is live
// (in the state Accepted) until it ends. It is released when a quorum of the Raft voters has stored and
// verified its proof, and each of them has signed a receipt. An Aggregation combines proofs in a tree of
// further jobs, and a History is a named aggregate that grows.
//
// # Use
//
// The leader proposes a command. Encode validates and encodes it, Raft orders it, and every voter's Machine applies it.
// The function Apply does the same for a bare State, without locks or subscribers; replay and the simulators use it.
// Services read the state through Machine.View and follow changes with Subscribe.
//
// If a command is refused, its Result contains an error of package fault, and only the applied
// index and the clock change. An entry that cannot be decoded changes only the index. Skipping
// it is safe: every valid entry has a log version that every voter supports, so all voters skip
// the same entries. If the cluster enables a log version that a node does not support, the node
// must stop before its state diverges. The Machine then calls onFatal once and refuses all
// further entries.
//
// # Invariants
//
//   - The state machine is deterministic. The same state, index and entry give the same new
//     state on every machine and in every software version. It uses no system clock, no
//     randomness and no map order. Its time comes from the timestamps that leaders write into
//     commands. Only a Rewind sets that time back. From log version 2 on, no single command can advance it far
//     (clock.go).
//   - No decision may depend on a table that later versions extend, such as the codes of package
//     fault. The text of an error may.
//   - Every command is idempotent: once it has done all its work, repeating it at once changes no record. Some
//     commands, such as Expire, need several rounds for their work.
//   - A released job never changes its proof, and has receipts from a quorum of voters.
//   - From log version 11 on, a proof that a tenant has yet to fetch stays until it expires or its job is deleted.
//   - A job in the state Accepted has an active subscription. A Cancelled or Quarantined job has none.
//   - A live job of a registered circuit has one tenant, whose registration of the circuit exists.
//   - A node of an aggregation is submitted only when its children are released. Every job of a live
//     aggregation is live or released, and is not forgotten (pin.go).
//   - The head of a history changes only to the root of an aggregation whose first input is that head,
//     or back to an earlier head.
//   - Every size and count is bounded (limits.go).
//
// CheckInvariants checks a given state.
//
// # Records
//
// Jobs, keys, members and the other records are immutable: a change replaces the record. A snapshot therefore only
// copies pointers, and can be encoded while more commands are applied. Reads return copies, unless their comments say
// that the result is shared, as for the large Aggregation.
//
// # Mixed versions
//
// A new kind of command, a new rule for an existing command, or a new field of the state requires
// a new log version. State.CheckLogVersion reports whether a command may be proposed. A rule checks
// transition.logVersion, and a field is encoded only from its version on. Once every voter has announced
// support for a version, an operator enables it with Finalise.
//
// docs/formats/command.md and docs/formats/snapshot.md describe the formats. The package starts goroutines only to
// verify receipts, and they exit before the function that started them returns.
package fsm
