package fault

// Code is the stable name of an error. Its first digit gives the topic.
type Code string

// Codes C1xx are about identity and permissions.
const (
	// CodeUnauthenticated means that the caller has no client certificate, or its certificate is invalid or expired.
	CodeUnauthenticated Code = "C101-unauthenticated"
	// CodeDenied means that the caller's role or tenant does not permit the call.
	CodeDenied Code = "C102-denied"
	// CodeToken means that the join token is malformed, unknown or no longer valid.
	CodeToken Code = "C103-token"
	// CodeTokenSpent means that the join token has already been used.
	CodeTokenSpent Code = "C104-token-spent"
	// CodeTokenExpired means that the join token has expired.
	CodeTokenExpired Code = "C105-token-expired"
	// CodeRevoked means that the node or user was removed from the cluster.
	CodeRevoked Code = "C106-revoked"
	// CodeWrongCluster means that a certificate, node or snapshot belongs to a different cluster.
	CodeWrongCluster Code = "C107-wrong-cluster"
	// CodeNoLease means that a worker asked for something that requires a lease that it does not hold.
	CodeNoLease Code = "C108-no-lease"
	// CodePassphrase means that the root key could not be decrypted with the passphrase.
	CodePassphrase Code = "C109-passphrase"
	// CodeIdentityFile means that a certificate or private key file is missing, damaged or readable by other users.
	CodeIdentityFile Code = "C110-identity-file"
	// CodeIssuer means that a voter's intermediate CA cannot issue the certificate.
	CodeIssuer Code = "C111-issuer"
	// CodeApproval means that the command is under dual control and has not been approved yet.
	CodeApproval Code = "C112-approval-needed"
	// CodeNoApprover means that the caller may not approve or reject this dual-control request.
	CodeNoApprover Code = "C113-no-approver"
	// CodeRetired means that the worker is no longer a member, for example because the leader removed it from its
	// pool.
	CodeRetired Code = "C114-retired"
)

// Codes C2xx are about invalid requests.
const (
	// CodeField means that a field of the request is missing or invalid.
	CodeField Code = "C201-field"
	// CodeTooBig means that a size or a count is outside its limits.
	CodeTooBig Code = "C202-too-big"
	// CodeFamily means that the circuit family is unknown.
	CodeFamily Code = "C203-family"
	// CodeWitness means that the witness cannot be read.
	CodeWitness Code = "C204-witness"
	// CodeChain means that the request is for a different chain than the cluster serves.
	CodeChain Code = "C205-chain-id"
	// CodeFloor means that the proof parameters give fewer proven bits of security than the cluster requires.
	CodeFloor Code = "C206-below-floor"
	// CodeIdemKey means that the idempotency key is already used for a different job.
	CodeIdemKey Code = "C207-idempotency-key"
	// CodeLink means that the proofs of a bundle or the inputs of an aggregation do not form a chain.
	CodeLink Code = "C208-bundle-link"
	// CodeMinVersion means that the witness suits only a superseded circuit version, which is no longer proved.
	CodeMinVersion Code = "C209-min-version"
	// CodeCircuit means that the definition of a circuit is damaged or invalid.
	CodeCircuit Code = "C210-circuit"
	// CodeAggregateInput means that a job or a file cannot be an input of an aggregation.
	CodeAggregateInput Code = "C211-aggregate-input"
	// CodeUnconfirmed means that the command would delete data, and that the caller has not confirmed this.
	CodeUnconfirmed Code = "C212-unconfirmed"
	// CodeWeakness means that a job's circuit has a weakness that the request has not accepted, or that a cluster cannot accept.
	CodeWeakness Code = "C213-weakness"
)

// Codes C3xx are about admission of jobs.
const (
	// CodeQueueFull means that the cluster has reached its limit of unfinished jobs.
	CodeQueueFull Code = "C301-queue-full"
	// CodeTenantQuota means that the tenant has reached its limit of unfinished jobs or of subscriptions to one job.
	CodeTenantQuota Code = "C302-tenant-quota"
	// CodeDiskFull means that a node has too little free disk space.
	CodeDiskFull Code = "C303-disk-full"
	// CodeIntakeClosed means that the cluster temporarily refuses all jobs of the tenant.
	CodeIntakeClosed Code = "C304-intake-closed"
	// CodeOverload means that a node is handling too many requests.
	CodeOverload Code = "C305-overload"
	// CodeNoDevice means that no device is available that can prove the job.
	CodeNoDevice Code = "C306-no-device"
	// CodeCircuitQuota means that the tenant or the cluster has reached its limit of registered circuits, and jobs
	// still need all of them.
	CodeCircuitQuota Code = "C307-circuit-quota"
	// CodeAggregateQuota means that the tenant or the cluster has reached its limit of aggregations or of histories.
	CodeAggregateQuota Code = "C308-aggregate-quota"
	// CodeStorageQuota means that the tenant has reached its limit of stored and reserved bytes, or of unfetched proofs.
	CodeStorageQuota Code = "C309-storage-quota"
	// CodeSuspended means that an operator has suspended the tenant.
	CodeSuspended Code = "C310-suspended"
)

// Codes C4xx are about jobs and proofs.
const (
	// CodeNoJob means that the job does not exist, or belongs to another tenant.
	CodeNoJob Code = "C401-no-such-job"
	// CodeNotReleased means that the job has no released proof yet.
	CodeNotReleased Code = "C402-not-released"
	// CodeFinal means that the job's state no longer permits the change, usually because the job has finished.
	CodeFinal Code = "C403-job-is-final"
	// CodeInvalidWitness means that the witness does not satisfy the circuit.
	CodeInvalidWitness Code = "C404-invalid-witness"
	// CodeProofRejected means that a proof failed verification.
	CodeProofRejected Code = "C405-proof-rejected"
	// CodeQuarantined means that the job's specification (spec) or its witness is quarantined.
	CodeQuarantined Code = "C406-quarantined"
	// CodeReceipts means that a proof lacks valid receipts from a quorum of voters.
	CodeReceipts Code = "C407-receipts"
	// CodeAttempts means that the attempts to prove the job failed.
	CodeAttempts Code = "C408-attempts"
	// CodeFrozen means that an operator has frozen the circuit family.
	CodeFrozen Code = "C409-family-frozen"
	// CodeLost means that the job's witness or proof was lost.
	CodeLost Code = "C410-lost"
	// CodeWrongResult means that a device computed a wrong result.
	CodeWrongResult Code = "C411-wrong-result"
	// CodeNoCircuit means that the tenant has not registered the circuit, or the registration was removed.
	CodeNoCircuit Code = "C412-no-such-circuit"
	// CodeCircuitInUse means that a registered circuit cannot be removed or changed, because jobs still need it.
	CodeCircuitInUse Code = "C413-circuit-in-use"
	// CodeCallerAbsent means that the caller of an attached job stopped waiting before a worker had the traces.
	CodeCallerAbsent Code = "C414-caller-absent"
	// CodeBadFeed means that the traces that a caller sent for an attached job have the wrong size or digest.
	CodeBadFeed Code = "C415-bad-feed"
	// CodeFeedStalled means that the traces of an attached job reached the worker too slowly, or not at all.
	CodeFeedStalled Code = "C416-feed-stalled"
	// CodeNoAggregation means that the aggregation does not exist, or belongs to another tenant.
	CodeNoAggregation Code = "C417-no-such-aggregation"
	// CodeNoHistory means that the tenant has no history with that name.
	CodeNoHistory Code = "C418-no-such-history"
	// CodeHistoryBusy means that another aggregation is appending to the history, or has just changed its head.
	CodeHistoryBusy Code = "C419-history-busy"
	// CodeChildFailed means that an input or a node of an aggregation has ended without a proof.
	CodeChildFailed Code = "C420-child-failed"
	// CodeVerifiersDisagree means that a node of an aggregation refused a proof that the voters had verified.
	CodeVerifiersDisagree Code = "C421-verifiers-disagree"
	// CodeAggregateSet means that an aggregate or an aggregation belongs to a set of programs that the node cannot use.
	CodeAggregateSet Code = "C422-aggregate-set"
	// CodeTimeLimit means that the proof of a user's circuit did not finish within the time limit.
	CodeTimeLimit Code = "C423-time-limit"
	// CodeHistoryHead means that a history does not have the head that an append expects. Nothing was appended.
	CodeHistoryHead Code = "C424-history-head"
	// CodeDeadline means that the job's deadline passed before its proof was released.
	CodeDeadline Code = "C425-deadline"
	// CodeFileLost means that no voter has a proof, a witness or a circuit that the cluster still lists.
	CodeFileLost Code = "C426-file-lost"
	// CodeSuspectWorkers means that a split of a hiding job has failed a check, and that only workers which may have caused the fault could prove the job.
	CodeSuspectWorkers Code = "C427-suspect-workers"
)

// Codes C5xx are about the cluster and its nodes.
const (
	// CodeNoLeader means that the call did not reach a leader and had no effect.
	CodeNoLeader Code = "C501-no-leader"
	// CodeNoQuorum means that a majority of the voters did not respond; the call may have taken effect.
	CodeNoQuorum Code = "C502-no-quorum"
	// CodeStarting means that the node is not ready, and the call had no effect.
	CodeStarting Code = "C503-starting"
	// CodeNoMember means that the node or user is not a member of the cluster.
	CodeNoMember Code = "C504-no-such-member"
	// CodeLastVoter means that the voter cannot be removed, because the cluster would lose its leader or its
	// majority.
	CodeLastVoter Code = "C505-last-voter"
	// CodeVersion means that the node does not support the call or the format.
	CodeVersion Code = "C506-version"
	// CodeKeyring means that a gossip key is invalid, or a step of its rotation failed.
	CodeKeyring Code = "C507-keyring"
	// CodeStaleFence means that the lease was replaced by a newer lease.
	CodeStaleFence Code = "C508-stale-fence"
	// CodeUnreachable means that a node could not be reached; the call may have taken effect.
	CodeUnreachable Code = "C509-unreachable"
	// CodeNameTaken means that the name or public key is already in use.
	CodeNameTaken Code = "C510-name-taken"
	// CodeNoEntry means that the named record, such as a token, an incident or a quarantine entry, does not exist.
	CodeNoEntry Code = "C511-no-such-entry"
	// CodeLogLost means that a voter's Raft log is missing from its data directory.
	CodeLogLost Code = "C512-log-lost"
	// CodeNotFinalised means that the feature requires a log version that the cluster has not enabled yet.
	CodeNotFinalised Code = "C513-not-finalised"
	// CodeTwin means that two processes run with copies of the same node's identity.
	CodeTwin Code = "C514-twin"
	// CodeCircuitsOff means that no operator has enabled registered circuits in this cluster.
	CodeCircuitsOff Code = "C515-circuits-off"
	// CodeFilesMissing means that a voter cannot be removed yet, because the remaining voters lack files.
	CodeFilesMissing Code = "C516-files-missing"
	// CodeCannotLead means that the leadership was not transferred, because the new leader could not accept jobs.
	CodeCannotLead Code = "C517-cannot-lead"
	// CodeOldRelease means that a node runs a release with which this release does not share a cluster.
	CodeOldRelease Code = "C518-old-release"
)

// Codes C6xx are about storage and keys.
const (
	// CodeNotFound means that the requested witness, proof or other stored item was not found.
	CodeNotFound Code = "C601-no-such-artifact"
	// CodeCorrupt means that stored or received data does not match its checksum.
	CodeCorrupt Code = "C602-corrupt"
	// CodeKeyMissing means that a proving or verifying key is not available.
	CodeKeyMissing Code = "C603-key-missing"
	// CodeBackup means that the backup file is damaged or cannot be used for this cluster.
	CodeBackup Code = "C604-backup"
	// CodeKeyChanged means that this software version derives a different circuit key than the cluster has recorded.
	CodeKeyChanged Code = "C605-key-differs"
	// CodeKeyEpoch means that the request refers to a key epoch that is not current.
	CodeKeyEpoch Code = "C606-key-epoch"
	// CodeStore means that a node's database is damaged.
	CodeStore Code = "C607-store-damaged"
	// CodeLeafSpent means that the one-time leaf of a voting key has already been used.
	CodeLeafSpent Code = "C608-leaf-spent"
)

// Codes C9xx are about internal errors.
const (
	// CodeInternal means that an unexpected error occurred in a node.
	CodeInternal Code = "C901-internal"
)

// codes gives each code its kind and its default remedy.
var codes = map[Code]struct {
	kind   Kind
	remedy string
}{
	CodeUnauthenticated: {Unauthenticated, "join the cluster with a token from an operator ('rpp-node tokens create')"},
	CodeDenied:          {Denied, "ask an operator for a certificate with a role that permits this, or pass --data DIR on a voter's machine"},
	CodeToken:           {Unauthenticated, "copy the whole token, or ask an operator for a new token"},
	CodeTokenSpent:      {Unauthenticated, "a token can be used only once: ask an operator for a new token"},
	CodeTokenExpired:    {Unauthenticated, "ask an operator for a new token"},
	CodeRevoked:         {Denied, "a removed identity cannot be used again: join with a new token and a new data directory"},
	CodeWrongCluster:    {Denied, "check the addresses: they belong to another cluster"},
	CodeNoLease:         {Denied, "only the device that holds the job's lease may read its witness; if this repeats, read the leader's log"},
	CodePassphrase:      {Denied, "enter the passphrase that the root key was encrypted with"},
	CodeIdentityFile:    {Corrupt, "restore the file, or join again with a new data directory"},
	CodeIssuer:          {Conflict, "use another voter, or renew the intermediate CA with 'rpp-node root sign'"},
	CodeApproval:        {Denied, "get the request approved ('rpp-node cluster dual-control approve'), then run the command again"},
	CodeNoApprover:      {Denied, "ask another approver; 'rpp-node cluster dual-control show' lists the approvers"},
	CodeRetired:         {Denied, "start the worker with --join and the token of its pool"},

	CodeField:      {Invalid, "correct the invalid value and try again"},
	CodeTooBig:     {Invalid, "bring the size or the count within the limit that the message names"},
	CodeFamily:     {Invalid, "list the available families with 'rpp-node circuits list'"},
	CodeWitness:    {Invalid, "check the file with 'rpp-node witness check'"},
	CodeChain:      {Invalid, "use the cluster's chain ID, both in --chain-id and in the witness; 'rpp-node status' shows it"},
	CodeFloor:      {Invalid, "choose the profile 'production', or ask an operator to lower cluster.security_floor"},
	CodeIdemKey:    {Conflict, "use a new idempotency key for each different job"},
	CodeLink:       {Rejected, "order the child proofs so that each starts from the state where the previous proof ends"},
	CodeMinVersion: {Rejected, "write the witness for the newest circuit version; 'rpp-node witness check' shows what is missing"},
	CodeCircuit:    {Invalid, "check the definition with 'rpp-node circuits inspect', or export it again"},

	CodeWeakness:       {Invalid, "correct the weakness that the message names, or add its name to the request's accept_weaknesses"},
	CodeAggregateInput: {Rejected, "leave the input out, or replace it with a proof that an aggregate accepts"},
	CodeUnconfirmed:    {Invalid, "to delete the data, repeat the command with --yes"},

	CodeQueueFull:    {Exhausted, "wait and submit again"},
	CodeTenantQuota:  {Exhausted, "wait for this tenant's jobs to finish, or ask an operator for a larger quota"},
	CodeDiskFull:     {NoSpace, "free disk space on the named node"},
	CodeIntakeClosed: {Exhausted, "several jobs of this tenant crashed devices: see 'rpp-node cluster quarantine list'"},
	CodeOverload:     {Exhausted, "wait and submit again"},
	CodeNoDevice:     {Unavailable, "check the workers and their devices with 'rpp-node status'"},
	CodeCircuitQuota: {Exhausted, "wait for the jobs of another circuit and fetch their proofs, or remove a circuit with 'rpp-node circuits remove'"},

	CodeStorageQuota:   {Exhausted, "wait for jobs to end, delete finished jobs with 'rpp-node jobs delete', or ask an operator for a higher limit"},
	CodeSuspended:      {Denied, "ask an operator to run 'rpp-node tenants resume'"},
	CodeAggregateQuota: {Exhausted, "wait for an aggregation to finish, or remove a history that you no longer need"},

	CodeNoJob:          {NotFound, "list the jobs with 'rpp-node jobs list'"},
	CodeNotReleased:    {Conflict, "wait for the proof with 'rpp-node jobs watch'"},
	CodeFinal:          {Conflict, "check the job's state with 'rpp-node jobs list'"},
	CodeInvalidWitness: {Rejected, "check the witness with 'rpp-node witness check'"},
	CodeProofRejected:  {Rejected, "do not use this proof; report the error to the cluster's operator"},
	CodeQuarantined:    {Denied, "see the reason with 'rpp-node cluster quarantine list'"},
	CodeReceipts:       {Conflict, "check the voters with 'rpp-node status', and read the leader's log"},
	CodeAttempts:       {Internal, "read the worker's log, then submit the job again"},
	CodeFrozen:         {Conflict, "an operator has frozen this family: wait until the freeze is lifted"},
	CodeLost:           {Conflict, "submit the job again with the same witness and idempotency key"},
	CodeFileLost:       {NotFound, "delete the job with 'rpp-node jobs delete' and submit it again, or ask an operator to restore a backup"},
	CodeWrongResult:    {Corrupt, "run 'rpp-node gpu check' on that machine, and repair the GPU or its driver before you lift the quarantine"},
	CodeNoCircuit:      {NotFound, "register the circuit with 'rpp-node circuits register'"},
	CodeCircuitInUse:   {Conflict, "wait until the circuit's jobs have ended, or cancel them"},
	CodeCallerAbsent:   {Conflict, "submit the job again, and keep the program running until the proof is released"},
	CodeBadFeed:        {Rejected, "submit the job again, and do not change the traces until the proof is released"},
	CodeFeedStalled:    {Conflict, "check the network between the caller and the cluster, then submit the job again"},
	CodeDeadline:       {Conflict, "if the proof is still useful, submit the job again with a later deadline or a higher priority"},
	CodeTimeLimit:      {Conflict, "use fewer rows or grinding bits, or ask an operator for a faster worker or a higher devices.circuit_time_limit"},
	CodeSuspectWorkers: {Conflict, "ask an operator to test or replace the workers that the reason names, then submit the job again; a new seed makes a new job, which those workers may get"},

	CodeNoAggregation:     {NotFound, "check the ID; a finished aggregation is deleted after the retention period"},
	CodeNoHistory:         {NotFound, "check the name; the first aggregation that names a history creates it"},
	CodeHistoryBusy:       {Conflict, "wait until the other aggregation has ended, then try again"},
	CodeHistoryHead:       {Conflict, "check the name and the heads with 'rpp-node validator histories list' and 'histories get'"},
	CodeChildFailed:       {Conflict, "submit the named input again if it has failed, then repeat the aggregation; its released nodes are reused"},
	CodeVerifiersDisagree: {Internal, "this is a defect of the software: keep the named proof, and tell the cluster's operator"},
	CodeAggregateSet:      {Conflict, "finish the upgrade of all nodes, then submit the aggregation again"},

	CodeNoLeader:     {Unavailable, "wait for an election; check that a majority of the voters is running"},
	CodeNoQuorum:     {Unavailable, "check with 'rpp-node status' that a majority of the voters is running and reachable, and that no disk is slow"},
	CodeStarting:     {Unavailable, "wait until /health/ready returns 200"},
	CodeNoMember:     {NotFound, "list the nodes with 'rpp-node cluster members', and the users with 'rpp-node cluster users'"},
	CodeLastVoter:    {Conflict, "a majority of the voters must remain: add a voter first"},
	CodeVersion:      {Conflict, "upgrade this node"},
	CodeKeyring:      {Conflict, "wait until every node has reported, or remove the dead nodes"},
	CodeStaleFence:   {Conflict, "no action is needed: the job continues under the newer lease"},
	CodeUnreachable:  {Unavailable, "check the address, the network and the firewall"},
	CodeNameTaken:    {Conflict, "choose another name, or remove the member that has this name"},
	CodeNoEntry:      {NotFound, "check the name or ID for mistakes"},
	CodeLogLost:      {Conflict, "do not start this node again: remove it ('rpp-node cluster remove NAME') and join again with a new data directory"},
	CodeNotFinalised: {Conflict, "upgrade every voter, then run 'rpp-node cluster finalise'"},
	CodeTwin:         {Conflict, "stop one of the two processes; to add a node on the copied disk, join with a token and a new data directory"},
	CodeFilesMissing: {Conflict, "keep all voters running until the files are copied; if a voter's disk is lost, add --force, which gives up the files that only that voter had"},
	CodeCannotLead:   {Conflict, "repair that voter as 'rpp-node status' advises, or choose another voter; --force transfers the leadership anyway"},
	CodeOldRelease:   {Conflict, "upgrade that node; if the upgrade skips a release, stop all nodes, upgrade them, and start them again"},
	CodeCircuitsOff:  {Conflict, "ask an operator to run 'rpp-node circuits enable'"},

	CodeNotFound:   {NotFound, "check the digest or ID; old data is deleted after its retention period"},
	CodeCorrupt:    {Corrupt, "try again: a node quarantines a damaged copy and fetches the data again"},
	CodeKeyMissing: {Unavailable, "run 'rpp-node validator proofs preload --backend plonky3 --wait'"},
	CodeBackup:     {Invalid, "use a file that 'rpp-node cluster backup' wrote"},
	CodeKeyChanged: {Conflict, "this version derives a different key: rotate the family's keys, or use the version that created the key"},
	CodeKeyEpoch:   {Conflict, "the family's keys were rotated: see 'rpp-node keys list', then try again"},
	CodeStore:      {Corrupt, "remove this node ('rpp-node cluster remove'), and join again with a new data directory and a new token"},
	CodeLeafSpent:  {Conflict, "a leaf can sign only once: sign with a later leaf, and check whether another process signs with a copy of the key"},

	CodeInternal: {Internal, "read the node's log"},
}

// Codes returns every code, in no particular order.
func Codes() []Code {
	var list []Code
	for c := range codes {
		list = append(list, c)
	}
	return list
}

// KindOf returns the kind of a code, or zero if the code is unknown.
func KindOf(c Code) Kind { return codes[c].kind }
