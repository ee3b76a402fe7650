package identity

// Action is something that a caller may or may not do. Those that begin with a slash
// are the procedures of the API, as they stand in a request's path; the others are what
// else a caller reaches, and the parts of a procedure that are decided one by one.
type Action string

// JobService.
const (
	JobSubmit     Action = "/rpp.v1.JobService/Submit"
	JobGet        Action = "/rpp.v1.JobService/Get"
	JobWatch      Action = "/rpp.v1.JobService/Watch"
	JobAttend     Action = "/rpp.v1.JobService/Attend"
	JobList       Action = "/rpp.v1.JobService/List"
	JobCancel     Action = "/rpp.v1.JobService/Cancel"
	JobFetchProof Action = "/rpp.v1.JobService/FetchProof"
	JobVerify     Action = "/rpp.v1.JobService/Verify"
	JobGetBundle  Action = "/rpp.v1.JobService/GetBundle"
	JobActivity   Action = "/rpp.v1.JobService/GetActivity"
)

// ClusterService.
const (
	ClusterStatus             Action = "/rpp.v1.ClusterService/Status"
	ClusterMembers            Action = "/rpp.v1.ClusterService/Members"
	ClusterCreateToken        Action = "/rpp.v1.ClusterService/CreateToken"
	ClusterListTokens         Action = "/rpp.v1.ClusterService/ListTokens"
	ClusterRevokeToken        Action = "/rpp.v1.ClusterService/RevokeToken"
	ClusterDrain              Action = "/rpp.v1.ClusterService/Drain"
	ClusterRemove             Action = "/rpp.v1.ClusterService/Remove"
	ClusterTransferLeadership Action = "/rpp.v1.ClusterService/TransferLeadership"
	ClusterSnapshot           Action = "/rpp.v1.ClusterService/Snapshot"
	ClusterBackup             Action = "/rpp.v1.ClusterService/Backup"
	ClusterBackupVoter        Action = "/rpp.v1.ClusterService/BackupVoter"
	ClusterRecordBackup       Action = "/rpp.v1.ClusterService/RecordBackup"
	ClusterRestore            Action = "/rpp.v1.ClusterService/Restore"
	ClusterRestoreProof       Action = "/rpp.v1.ClusterService/RestoreProof"
	ClusterRotateGossipKey    Action = "/rpp.v1.ClusterService/RotateGossipKey"
	ClusterListQuarantine     Action = "/rpp.v1.ClusterService/ListQuarantine"
	ClusterLiftQuarantine     Action = "/rpp.v1.ClusterService/LiftQuarantine"
	ClusterFinalise           Action = "/rpp.v1.ClusterService/Finalise"
	ClusterSetSetting         Action = "/rpp.v1.ClusterService/SetSetting"
	ClusterSetMinVersion      Action = "/rpp.v1.ClusterService/SetMinVersion"
	ClusterRequestIssuer      Action = "/rpp.v1.ClusterService/RequestIssuer"
	ClusterTakeIssuer         Action = "/rpp.v1.ClusterService/TakeIssuer"
	ClusterProfile            Action = "/rpp.v1.ClusterService/Profile"
)

// KeyService.
const (
	KeyPreload  Action = "/rpp.v1.KeyService/Preload"
	KeyCoverage Action = "/rpp.v1.KeyService/Coverage"
	KeyRotate   Action = "/rpp.v1.KeyService/Rotate"

	KeyRegisterValidator Action = "/rpp.v1.KeyService/RegisterValidator"
	KeySpendLeaf         Action = "/rpp.v1.KeyService/SpendLeaf"
	KeyListValidators    Action = "/rpp.v1.KeyService/ListValidators"
)

// CircuitService.
const (
	CircuitRegister   Action = "/rpp.v1.CircuitService/Register"
	CircuitStorePiece Action = "/rpp.v1.CircuitService/StorePiece"
	CircuitGet        Action = "/rpp.v1.CircuitService/Get"
	CircuitList       Action = "/rpp.v1.CircuitService/List"
	CircuitRemove     Action = "/rpp.v1.CircuitService/Remove"
	CircuitConfigure  Action = "/rpp.v1.CircuitService/Configure"
)

// AggregateService.
const (
	AggregateSubmit        Action = "/rpp.v1.AggregateService/Submit"
	AggregateGet           Action = "/rpp.v1.AggregateService/Get"
	AggregateList          Action = "/rpp.v1.AggregateService/List"
	AggregateCancel        Action = "/rpp.v1.AggregateService/Cancel"
	AggregateImport        Action = "/rpp.v1.AggregateService/Import"
	AggregateListHistories Action = "/rpp.v1.AggregateService/ListHistories"
	AggregateGetHistory    Action = "/rpp.v1.AggregateService/GetHistory"
	AggregateRemoveHistory Action = "/rpp.v1.AggregateService/RemoveHistory"
	AggregateRewindHistory Action = "/rpp.v1.AggregateService/RewindHistory"
)

// TenantService.
const (
	TenantList       Action = "/rpp.v1.TenantService/List"
	TenantSet        Action = "/rpp.v1.TenantService/Set"
	TenantSuspend    Action = "/rpp.v1.TenantService/Suspend"
	TenantCancelJobs Action = "/rpp.v1.TenantService/CancelJobs"
	TenantDeleteJobs Action = "/rpp.v1.TenantService/DeleteJobs"
	TenantUsage      Action = "/rpp.v1.TenantService/Usage"
)

// IncidentService.
const (
	IncidentContain    Action = "/rpp.v1.IncidentService/Contain"
	IncidentRecheck    Action = "/rpp.v1.IncidentService/Recheck"
	IncidentList       Action = "/rpp.v1.IncidentService/ListIncidents"
	IncidentLift       Action = "/rpp.v1.IncidentService/Lift"
	IncidentQuarantine Action = "/rpp.v1.IncidentService/Quarantine"
)

// ControlService.
const (
	ControlGet     Action = "/rpp.v1.ControlService/GetControl"
	ControlSet     Action = "/rpp.v1.ControlService/SetApprovers"
	ControlApprove Action = "/rpp.v1.ControlService/Approve"
	ControlReject  Action = "/rpp.v1.ControlService/Reject"
)

// AuditService.
const (
	AuditRead       Action = "/rpp.v1.AuditService/ReadAudit"
	AuditAcceptLoss Action = "/rpp.v1.AuditService/AcceptLoss"
)

// CapacityReadLoad is CapacityService.
const CapacityReadLoad Action = "/rpp.v1.CapacityService/ReadLoad"

// JoinService, PeerService and WorkerService.
const (
	Join              Action = "/rpp.internal.v1.JoinService/Join"
	PeerRenew         Action = "/rpp.internal.v1.PeerService/Renew"
	PeerAdmitOperator Action = "/rpp.internal.v1.PeerService/AdmitOperator"
	PeerRenewIssuer   Action = "/rpp.internal.v1.PeerService/RenewIssuer"
	PeerOfferIssuer   Action = "/rpp.internal.v1.PeerService/OfferIssuer"
	PeerReadTrust     Action = "/rpp.internal.v1.PeerService/ReadTrust"
	PeerReadHistory   Action = "/rpp.internal.v1.PeerService/ReadHistory"
	PeerStoreWitness  Action = "/rpp.internal.v1.PeerService/StoreWitness"
	PeerStoreCircuit  Action = "/rpp.internal.v1.PeerService/StoreCircuit"
	PeerReceipt       Action = "/rpp.internal.v1.PeerService/Receipt"
	PeerChunk         Action = "/rpp.internal.v1.PeerService/Chunk"
	PeerReadIndex     Action = "/rpp.internal.v1.PeerService/ReadIndex"
	PeerKeepFiles     Action = "/rpp.internal.v1.PeerService/KeepFiles"
	PeerCountFiles    Action = "/rpp.internal.v1.PeerService/CountFiles"
	PeerNoteFetched   Action = "/rpp.internal.v1.PeerService/NoteFetched"
	PeerGossipKey     Action = "/rpp.internal.v1.PeerService/GossipKey"
	PeerReport        Action = "/rpp.internal.v1.PeerService/Report"
	PeerTimeline      Action = "/rpp.internal.v1.PeerService/Timeline"
	PeerTakeProfile   Action = "/rpp.internal.v1.PeerService/TakeProfile"
	WorkerSession     Action = "/rpp.internal.v1.WorkerService/Session"
)

// What has no procedure of ours.
const (
	RaftStream        Action = "raft/stream"
	FeedSend          Action = "feed/send"
	FeedOffer         Action = "feed/offer"
	LinkOpen          Action = "link/open"
	HealthCheck       Action = "/grpc.health.v1.Health/Check"
	HealthWatch       Action = "/grpc.health.v1.Health/Watch"
	HealthList        Action = "/grpc.health.v1.Health/List"
	HTTPHealth        Action = "http/health" // and live and ready
	HTTPStatusNode    Action = "http/status/node"
	HTTPStatusCluster Action = "http/status/cluster"
	HTTPMetrics       Action = "http/metrics"

	// PeerChunk lets in; these say which artifacts may be read.
	ArtifactKey     Action = "artifact/key"
	ArtifactProof   Action = "artifact/proof"
	ArtifactWitness Action = "artifact/witness"

	// ActFor is passing on a client's call together with the identity that the node saw
	// on the client's own connection. Workers are not believed.
	ActFor Action = "peer/act-for"
)

// Scope is how far a right reaches.
type Scope uint8

// The scopes. With OwnTenant, an answer that shows many tenants' things is cut down to
// the caller's own.
const (
	None Scope = iota
	OwnTenant
	OwnLease // of what the caller holds a lease on
	All
)

// rights is the one table. A caller that an action's row does not mention has no right
// to it, and an action without a row is nobody's.
var rights = map[Action]map[Role]Scope{
	JobSubmit:     {Validator: OwnTenant, Operator: All},
	JobGet:        {Validator: OwnTenant, Operator: All, Auditor: All},
	JobWatch:      {Validator: OwnTenant, Operator: All, Auditor: All},
	JobAttend:     {Validator: OwnTenant, Operator: All},
	JobList:       {Validator: OwnTenant, Operator: All, Auditor: All},
	JobCancel:     {Validator: OwnTenant, Operator: All},
	JobFetchProof: {Validator: OwnTenant, Operator: All, Auditor: All},
	JobGetBundle:  {Validator: OwnTenant, Operator: All, Auditor: All},
	JobActivity:   {Validator: OwnTenant, Operator: All, Auditor: All},
	JobVerify:     {Validator: All, Operator: All, Auditor: All}, // looks at the caller's file only

	ClusterStatus:             {Voter: All, Worker: All, Validator: OwnTenant, Operator: All, Auditor: All},
	ClusterMembers:            {Voter: All, Worker: All, Validator: OwnTenant, Operator: All, Auditor: All},
	ClusterCreateToken:        {Operator: All},
	ClusterListTokens:         {Operator: All, Auditor: All},
	ClusterRevokeToken:        {Operator: All},
	ClusterDrain:              {Operator: All},
	ClusterRemove:             {Operator: All},
	ClusterTransferLeadership: {Operator: All},
	ClusterFinalise:           {Operator: All},
	ClusterSetSetting:         {Operator: All},
	ClusterSetMinVersion:      {Operator: All},
	ClusterRequestIssuer:      {Operator: All},
	ClusterTakeIssuer:         {Operator: All},
	ClusterProfile:            {Operator: All},
	ClusterSnapshot:           {Operator: All},
	ClusterBackup:             {Operator: All},
	ClusterBackupVoter:        {Voter: All, Operator: All}, // a voter only from itself, because it may have no operator yet
	ClusterRecordBackup:       {Operator: All},
	ClusterRestore:            {Operator: All},
	ClusterRestoreProof:       {Operator: All},
	ClusterRotateGossipKey:    {Operator: All},
	ClusterListQuarantine:     {Validator: OwnTenant, Operator: All, Auditor: All},
	ClusterLiftQuarantine:     {Operator: All},

	KeyPreload:  {Validator: All, Operator: All}, // fills caches, and twice is as once
	KeyCoverage: {Voter: All, Worker: All, Validator: All, Operator: All, Auditor: All},
	KeyRotate:   {Operator: All},

	// Everybody's keys are under the name of his own certificate.
	KeyRegisterValidator: {Validator: All, Operator: All},
	KeySpendLeaf:         {Validator: All, Operator: All},
	KeyListValidators:    {Validator: All, Operator: All, Auditor: All},

	CircuitRegister:   {Validator: OwnTenant, Operator: All},
	CircuitStorePiece: {Validator: OwnTenant, Operator: All},
	CircuitGet:        {Validator: OwnTenant, Operator: All, Auditor: All},
	CircuitList:       {Validator: OwnTenant, Operator: All, Auditor: All},
	CircuitRemove:     {Validator: OwnTenant, Operator: All},
	CircuitConfigure:  {Operator: All},

	AggregateSubmit:        {Validator: OwnTenant, Operator: All},
	AggregateGet:           {Validator: OwnTenant, Operator: All, Auditor: All},
	AggregateList:          {Validator: OwnTenant, Operator: All, Auditor: All},
	AggregateCancel:        {Validator: OwnTenant, Operator: All},
	AggregateImport:        {Validator: OwnTenant, Operator: All},
	AggregateListHistories: {Validator: OwnTenant, Operator: All, Auditor: All},
	AggregateGetHistory:    {Validator: OwnTenant, Operator: All, Auditor: All},
	AggregateRemoveHistory: {Validator: OwnTenant, Operator: All},
	AggregateRewindHistory: {Validator: OwnTenant, Operator: All},

	TenantList:       {Validator: OwnTenant, Operator: All, Auditor: All},
	TenantSet:        {Operator: All},
	TenantSuspend:    {Operator: All},
	TenantCancelJobs: {Validator: OwnTenant, Operator: All},
	TenantDeleteJobs: {Validator: OwnTenant, Operator: All},
	TenantUsage:      {Validator: OwnTenant, Operator: All, Auditor: All},

	IncidentContain:    {Operator: All},
	IncidentRecheck:    {Operator: All},
	IncidentList:       {Operator: All, Auditor: All},
	IncidentLift:       {Operator: All},
	IncidentQuarantine: {Operator: All},

	ControlGet:     {Operator: All, Auditor: All},
	ControlSet:     {Operator: All},
	ControlApprove: {Operator: All, Auditor: All}, // of them, those whom the policy names
	ControlReject:  {Operator: All, Auditor: All},

	AuditRead:       {Operator: All, Auditor: All},
	AuditAcceptLoss: {Operator: All},

	CapacityReadLoad: {Voter: All, Operator: All, Auditor: All}, // a voter gathers the others' lines

	Join: {Anonymous: All}, // the token decides

	PeerRenew:         {Voter: All, Worker: All, Validator: All, Operator: All, Auditor: All}, // of the caller's own
	PeerAdmitOperator: {Voter: All},
	PeerRenewIssuer:   {Voter: All},
	PeerOfferIssuer:   {Voter: All},
	PeerReadTrust:     {Voter: All, Worker: All},
	PeerReadHistory:   {Voter: All},
	PeerStoreWitness:  {Voter: All},
	PeerStoreCircuit:  {Voter: All},
	PeerReceipt:       {Voter: All},
	PeerChunk:         {Voter: All, Worker: All},
	PeerReadIndex:     {Voter: All},
	PeerKeepFiles:     {Voter: All},
	PeerCountFiles:    {Voter: All},
	PeerNoteFetched:   {Voter: All},
	PeerGossipKey:     {Voter: All},
	PeerReport:        {Voter: All, Worker: All},
	PeerTimeline:      {Voter: All},
	PeerTakeProfile:   {Voter: All},
	WorkerSession:     {Voter: All, Worker: All}, // a voter may have devices as well

	RaftStream:        {Voter: All},
	FeedSend:          {Validator: OwnLease, Operator: OwnLease}, // the lease must name the caller as a feeder
	FeedOffer:         {Voter: All, Worker: All},
	LinkOpen:          {Voter: OwnLease, Worker: OwnLease}, // the lease must name the caller as a participant
	HealthCheck:       {Voter: All, Worker: All, Validator: All, Operator: All, Auditor: All},
	HealthWatch:       {Voter: All, Worker: All, Validator: All, Operator: All, Auditor: All},
	HealthList:        {Voter: All, Worker: All, Validator: All, Operator: All, Auditor: All},
	HTTPHealth:        {Voter: All, Worker: All, Validator: OwnTenant, Operator: All, Auditor: All},
	HTTPStatusNode:    {Voter: All, Worker: All, Validator: OwnTenant, Operator: All, Auditor: All},
	HTTPStatusCluster: {Voter: All, Worker: All, Validator: OwnTenant, Operator: All, Auditor: All},
	HTTPMetrics:       {Operator: All, Auditor: All}, // labels name tenants

	ArtifactKey:     {Voter: All, Worker: All},
	ArtifactProof:   {Voter: All, Worker: OwnLease}, // a worker reads the children of a leased node
	ArtifactWitness: {Voter: All, Worker: OwnLease},

	ActFor: {Voter: All},
}
