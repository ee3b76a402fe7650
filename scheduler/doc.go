// Package scheduler decides which device proves which job. It is a pure state machine: Step(now, event) returns
// actions, and Admit reports whether a job may be accepted. The Raft leader sends it events and executes its actions.
// The simulator does the same with a model of the cluster.
//
// The package uses no goroutines, clock, network, disk or randomness, and no result depends on map iteration order.
// Equal calls therefore give equal actions.
//
// # Terms
//
//   - A job is a request for one proof. It belongs to a tenant, and its spec says what to prove.
//   - A worker is a node that makes proofs. Each of its devices runs one part at a time, on CPU cores or a GPU.
//   - A voter is a Raft member. A proof is released, and thereby final, when a quorum of voters has verified it.
//   - A part is the work that one device does for a job: the whole proof, or its share of a split proof.
//   - A split proof is made by a group of devices, its participants. The participant of rank 0 is the coordinator, and
//     the others are helpers.
//   - A lease is the right to run a part until a deadline. The worker's heartbeats renew it.
//   - A Fence identifies a lease. It is a pair (term, sequence) that increases with every grant.
//   - An attempt is the lease of a whole proof or of a coordinator, from its grant to its report. A hedge is a second,
//     parallel attempt at a late job.
//   - A preemptor is a part for which a device pauses its running part. Its job may be of the most urgent class,
//     Consensus. Another job may pause a helper, if that costs less than recalling the helper (cancelling its lease).
//   - A job is assembled while its proof awaits the voters' verification, and disputed while it awaits a voter's check.
//   - In a takeover, a helper replaces the lost coordinator of its group.
//   - A reference proof is a repetition of a job's proof on a voter (checks.go).
//   - A reservation holds a job's place between its admission (Admit) and its acceptance in Raft (JobAccepted).
//   - The witness of an attached job is not stored in the cluster. The job's caller, which is the submitting client,
//     feeds it to the worker that holds the lease. The lease is unfed until the worker has checked the witness.
//
// # Rules
//
// feasible.go has every rule about which device a job may use. Each decision filters the devices by the rules for its
// purpose, and only ranks the devices that remain. lease_state.go has the states of a lease, and wait_reason.go the
// reasons why a job waits. Package costmodel has the ways to prove a job, among which plans_whole.go,
// plans_group.go and plans_gpu.go choose for a device.
//
// # Policies
//
// The Scheduler itself keeps the jobs, the queue, the devices and the leases, and places and steals whole jobs. Each
// other decision belongs to a policy:
//
//   - groups splits proofs, holds devices for them, and lets idle devices join them. helper_cost.go estimates what a
//     helper is worth, and package internal/recall decides which helpers leave for other work.
//   - checks has some proofs made twice and compares them, and decides whether a witness is invalid.
//   - blame counts failures against jobs and devices.
//   - suspicion bars the workers of a split zero-knowledge proof that failed a check from retrying that job. One of
//     these suspects is faulty, and could leak the witness unnoticed if it proved alone.
//   - quarantine keeps work away from quarantined devices, workers and specs.
//   - fairness applies the tenants' limits and weights.
//   - attachments tracks the callers and feeds of attached jobs.
//   - preemption pauses or kills long parts for consensus jobs.
//
// Any code may read a policy's state, but only the policy's own methods change it. TestOnlyItsOwnerChangesState checks
// that. The comment of each policy's type states its invariants.
//
// # Requirements for the leader
//
//   - Call all methods from one goroutine, or under one lock.
//   - Create a new Scheduler for each Raft term in which this node is the leader, and pass that term. First send the
//     unfinished jobs (JobAccepted) and the quarantines from the Raft state, and then the workers' sessions.
//   - The time may go backwards, because it is clamped. However, leases are only as accurate as the time that the
//     leader passes.
//   - Execute actions in order. Each WakeAt replaces the previous WakeAt. Send a Tick at that time.
//   - Answer every Assembled with JobFinished, ProofRejected or ProofLost. Answer every RunReference with
//     ReferenceResult. Answer every Fail and QuarantineSpec with JobFinished, once it is committed in Raft.
//   - Replicate every RecordSuspects, and pass the latest revision in each later JobAccepted of that job.
//   - Keep each reported proof, by digest, until the job is assembled with another proof or ends. A repeated proof is
//     compared before it is assembled.
//   - Follow each admission with JobAccepted, which carries the reservation, or with Release, which gives it up.
//   - Admit an aggregation, which is a tree of jobs that combines proofs, with CheckAdmission. Keep its WorkAhead up to
//     date until it has ended.
//   - Take the names of workers, devices and builds from the authenticated session.
//
// # Invariants
//
//   - A known job is queued, leased, assembled, disputed or ended. Only JobFinished and JobCancelled remove it.
//   - A job has at most one live attempt. It may have two during a hedge, after a worker that was cut off returns, or
//     while two devices repeat a proof that the voters rejected. The two attempts are never on the same device.
//   - Except in a takeover, a group begins on idle devices, in one step. Further idle devices may join it later
//     (grow.go). A device that a waiting job could use helps only a job that fits no single device (group_form.go).
//   - A report is accepted only with the fence of its lease and from the device of its lease.
//   - A part that a worker announces is adopted, which gives it a new lease, only if the job was leased to that device
//     in this term, or if the worker was already a member and is reconnecting after the election.
//   - An attached job is granted only while its caller is present, or when a helper takes over. It is never hedged,
//     stolen or given to a voter for a reference proof. The helpers of its group get the witness from each other. It
//     has two attempts only if a worker that was cut off returns with the witness of a long proof.
//   - A device holds at most Config.QueueDepth leases.
//   - A step costs O(devices + log jobs) for each flow of similar jobs (queue.go) that it tries to place. View and
//     the check for jobs that no device can run (stranded.go) examine one job of each cohort of equal jobs (cohort.go).
//   - Leases are needed for efficiency, not for safety. Work that runs twice gives the same bytes, and only the voters
//     release proofs.
package scheduler
