package api

import (
	"fmt"
	"slices"
	"time"

	"google.golang.org/protobuf/reflect/protoreflect"

	internalv1 "rpp-node/cluster/api/proto/rpp/internalv1"
	rppv1 "rpp-node/cluster/api/proto/rpp/v1"
	"rpp-node/cluster/network/identity"
)

// routeTarget says which nodes can handle a call. Server.destination applies it.
type routeTarget uint8

const (
	anyNode         routeTarget = iota // the node that receives the call
	anyVoter                           // any voter; a worker redirects the caller to the leader
	leaderForwarded                    // the leader; a voter forwards a user's call, and other calls are redirected
	leaderDirect                       // the leader; other nodes always redirect the caller
)

// callClass selects the admission pool from which a call takes its slot and its body bytes. A call with a large answer
// may also take a slot of classLarge (see AdmitLargeAnswer). Otherwise calls of one class cannot starve those of
// another.
type callClass uint8

const (
	classSmall callClass = iota
	classJoin
	classLarge // large requests of users
	classPeer  // large requests of nodes
	classStream
	classReport // the status reports of nodes to the leader
	classPage   // plain HTTP pages; see Server.Pages
	classCount
)

// route describes one RPC procedure: where it runs, its limits, and whether it may be retried. The Server and the
// Client both use it.
type route struct {
	target routeTarget
	class  callClass

	// bodyBytesMax bounds the whole request body or, in a client stream, each message. JSON gets more (bodyLimit).
	bodyBytesMax int64
	timeout      time.Duration // the handler's time limit; 0 for streams, which have no limit

	// responseBytesMax bounds the body that a client reads of an answer. It is 0 for no bound.
	responseBytesMax int64

	safety retrySafety

	// hasSecret is true if a request can carry the witness of a zero-knowledge proof. If possible, such a request is
	// read into a buffer that can be wiped (see readBulk).
	hasSecret bool

	// readsRecent is true if a voter may have to store the latest commands or files before it can answer.
	readsRecent bool

	// chargesLate is true if a repeated call adds no audit record, and so must not count against the rate of such records.
	chargesLate bool

	action identity.Action // the permission that the caller needs; its value is the URL path
}

// retrySafety says what would happen if a call ran twice, and so whether a Client may retry it.
type retrySafety uint8

const (
	// unrepeatable calls, such as sessions and profiles, are not sent again once a node may have acted on them.
	unrepeatable retrySafety = iota
	// sideEffectFree calls only read, or are harmless to repeat. They have no request ID, so a repeat may write another
	// audit record.
	sideEffectFree
	// dedupedByContent calls are mutations that the cluster recognises by their content, such as a job's idempotency key.
	dedupedByContent
	// idempotent calls are mutations that lead to the same state. Their request ID prevents a second audit record.
	idempotent
	// dedupedByRequestID calls are mutations that are safe to repeat only if the cluster remembers request IDs.
	dedupedByRequestID
)

func (s retrySafety) mutates() bool { return s == dedupedByContent || s.hasRequestID() }

func (s retrySafety) hasRequestID() bool { return s == idempotent || s == dedupedByRequestID }

func shortRoute(target routeTarget, safety retrySafety) route {
	return route{target: target, class: classSmall, bodyBytesMax: smallBodyMax, timeout: smallTimeout, safety: safety}
}

func recentRoute() route {
	r := shortRoute(anyVoter, sideEffectFree)
	r.readsRecent = true
	return r
}

func renewalRoute() route {
	r := shortRoute(anyVoter, sideEffectFree)
	r.chargesLate = true
	return r
}

func longRoute(target routeTarget, safety retrySafety) route {
	r := shortRoute(target, safety)
	r.timeout = longWaitTimeout
	return r
}

func largeBodyRoute(target routeTarget, c callClass, bodyMax int64, safety retrySafety) route {
	return route{target: target, class: c, bodyBytesMax: bodyMax, timeout: largeTimeout, safety: safety}
}

func witnessRoute(target routeTarget, c callClass, safety retrySafety) route {
	r := largeBodyRoute(target, c, witnessBodyMax, safety)
	r.hasSecret = true
	return r
}

func profileRoute(target routeTarget) route {
	r := longRoute(target, unrepeatable)
	r.responseBytesMax = profileBodyMax
	return r
}

func chunkRoute() route {
	r := shortRoute(anyNode, sideEffectFree)
	r.responseBytesMax = chunkBodyMax // The holder of a key may be a hostile worker.
	return r
}

func streamRoute(target routeTarget, bodyMax int64, safety retrySafety) route {
	return route{target: target, class: classStream, bodyBytesMax: bodyMax, safety: safety}
}

// routes maps the URL path of every procedure to its route. A test compares it with the .proto files.
var routes = routesByPath(map[identity.Action]route{
	identity.JobSubmit:     witnessRoute(leaderForwarded, classLarge, dedupedByContent),
	identity.JobGet:        shortRoute(leaderForwarded, sideEffectFree),
	identity.JobWatch:      streamRoute(leaderForwarded, smallBodyMax, sideEffectFree),
	identity.JobAttend:     shortRoute(leaderForwarded, sideEffectFree),
	identity.JobList:       shortRoute(leaderForwarded, sideEffectFree),
	identity.JobCancel:     shortRoute(leaderForwarded, idempotent),
	identity.JobFetchProof: recentRoute(),
	identity.JobGetBundle:  recentRoute(),
	identity.JobActivity:   shortRoute(leaderForwarded, sideEffectFree),
	identity.JobVerify:     largeBodyRoute(anyNode, classLarge, proofBodyMax, sideEffectFree),

	identity.ClusterStatus:             shortRoute(anyNode, sideEffectFree),
	identity.ClusterMembers:            shortRoute(anyNode, sideEffectFree),
	identity.ClusterCreateToken:        shortRoute(leaderForwarded, dedupedByRequestID),
	identity.ClusterListTokens:         shortRoute(leaderForwarded, sideEffectFree),
	identity.ClusterRevokeToken:        shortRoute(leaderForwarded, dedupedByRequestID),
	identity.ClusterDrain:              shortRoute(leaderForwarded, idempotent),
	identity.ClusterRemove:             longRoute(leaderForwarded, dedupedByRequestID),
	identity.ClusterTransferLeadership: shortRoute(leaderForwarded, dedupedByRequestID),
	identity.ClusterSnapshot:           longRoute(anyVoter, sideEffectFree),
	identity.ClusterBackup:             streamRoute(leaderForwarded, smallBodyMax, sideEffectFree),
	identity.ClusterBackupVoter:        streamRoute(anyVoter, smallBodyMax, sideEffectFree),
	identity.ClusterRecordBackup:       shortRoute(leaderForwarded, sideEffectFree),
	identity.ClusterRestore:            streamRoute(leaderForwarded, restoreBodyMax, dedupedByRequestID),
	identity.ClusterRestoreProof:       largeBodyRoute(leaderForwarded, classLarge, circuitBodyMax, sideEffectFree),
	identity.ClusterRotateGossipKey:    longRoute(leaderForwarded, dedupedByRequestID),
	identity.ClusterListQuarantine:     shortRoute(leaderForwarded, sideEffectFree),
	identity.ClusterLiftQuarantine:     shortRoute(leaderForwarded, dedupedByRequestID),
	identity.ClusterFinalise:           shortRoute(leaderForwarded, idempotent),
	identity.ClusterSetSetting:         shortRoute(leaderForwarded, idempotent),
	identity.ClusterSetMinVersion:      shortRoute(leaderForwarded, idempotent),
	identity.ClusterRequestIssuer:      shortRoute(leaderForwarded, sideEffectFree),
	identity.ClusterTakeIssuer:         shortRoute(leaderForwarded, dedupedByContent),
	identity.ClusterProfile:            profileRoute(anyVoter),

	identity.KeyPreload:  longRoute(leaderForwarded, sideEffectFree),
	identity.KeyCoverage: shortRoute(leaderForwarded, sideEffectFree),
	identity.KeyRotate:   longRoute(leaderForwarded, dedupedByRequestID),

	identity.KeyRegisterValidator: shortRoute(leaderForwarded, idempotent),
	identity.KeySpendLeaf:         shortRoute(leaderForwarded, dedupedByRequestID),
	identity.KeyListValidators:    shortRoute(leaderForwarded, sideEffectFree),

	identity.CircuitRegister:   largeBodyRoute(leaderForwarded, classLarge, circuitBodyMax, dedupedByContent),
	identity.CircuitStorePiece: largeBodyRoute(leaderForwarded, classLarge, valuesPieceBodyMax, sideEffectFree),
	identity.CircuitGet:        shortRoute(leaderForwarded, sideEffectFree),
	identity.CircuitList:       shortRoute(leaderForwarded, sideEffectFree),
	identity.CircuitRemove:     shortRoute(leaderForwarded, dedupedByRequestID),
	identity.CircuitConfigure:  shortRoute(leaderForwarded, idempotent),

	identity.AggregateSubmit:        largeBodyRoute(leaderForwarded, classLarge, aggregationBodyMax, dedupedByContent),
	identity.AggregateGet:           shortRoute(leaderForwarded, sideEffectFree),
	identity.AggregateList:          shortRoute(leaderForwarded, sideEffectFree),
	identity.AggregateCancel:        shortRoute(leaderForwarded, idempotent),
	identity.AggregateImport:        largeBodyRoute(leaderForwarded, classLarge, proofBodyMax, dedupedByContent),
	identity.AggregateListHistories: shortRoute(leaderForwarded, sideEffectFree),
	identity.AggregateGetHistory:    shortRoute(leaderForwarded, sideEffectFree),
	identity.AggregateRemoveHistory: shortRoute(leaderForwarded, dedupedByRequestID),
	identity.AggregateRewindHistory: shortRoute(leaderForwarded, dedupedByRequestID),

	identity.TenantList:       shortRoute(leaderForwarded, sideEffectFree),
	identity.TenantSet:        shortRoute(leaderForwarded, idempotent),
	identity.TenantSuspend:    shortRoute(leaderForwarded, idempotent),
	identity.TenantCancelJobs: longRoute(leaderForwarded, idempotent),
	identity.TenantDeleteJobs: {target: leaderForwarded, class: classLarge, bodyBytesMax: aggregationBodyMax, timeout: largeTimeout, safety: dedupedByRequestID},
	identity.TenantUsage:      shortRoute(leaderForwarded, sideEffectFree),

	identity.IncidentContain:    shortRoute(leaderForwarded, dedupedByRequestID),
	identity.IncidentRecheck:    streamRoute(leaderForwarded, smallBodyMax, idempotent),
	identity.IncidentList:       shortRoute(leaderForwarded, sideEffectFree),
	identity.IncidentLift:       shortRoute(leaderForwarded, idempotent),
	identity.IncidentQuarantine: shortRoute(leaderForwarded, idempotent),

	identity.ControlGet:     shortRoute(leaderForwarded, sideEffectFree),
	identity.ControlSet:     shortRoute(leaderForwarded, idempotent),
	identity.ControlApprove: shortRoute(leaderForwarded, idempotent),
	identity.ControlReject:  shortRoute(leaderForwarded, dedupedByRequestID),

	identity.AuditRead:       streamRoute(anyNode, smallBodyMax, sideEffectFree),
	identity.AuditAcceptLoss: shortRoute(leaderForwarded, dedupedByRequestID),

	identity.CapacityReadLoad: streamRoute(anyVoter, smallBodyMax, sideEffectFree),

	identity.Join: {target: leaderForwarded, class: classJoin, bodyBytesMax: smallBodyMax, timeout: smallTimeout, safety: sideEffectFree},

	identity.PeerRenew:         renewalRoute(),
	identity.PeerAdmitOperator: shortRoute(leaderDirect, idempotent),
	identity.PeerRenewIssuer:   shortRoute(anyNode, sideEffectFree),
	identity.PeerOfferIssuer:   shortRoute(anyVoter, sideEffectFree),
	identity.PeerReadTrust:     shortRoute(anyVoter, sideEffectFree),
	identity.PeerReadHistory:   shortRoute(anyVoter, sideEffectFree),
	identity.PeerStoreWitness:  witnessRoute(anyNode, classPeer, sideEffectFree),
	identity.PeerReceipt:       largeBodyRoute(anyNode, classPeer, peerProofBodyMax, sideEffectFree),
	identity.PeerStoreCircuit:  largeBodyRoute(anyNode, classPeer, circuitBodyMax, sideEffectFree),
	identity.PeerChunk:         chunkRoute(),
	identity.PeerTimeline:      shortRoute(anyNode, sideEffectFree),
	identity.PeerTakeProfile:   profileRoute(anyNode),
	identity.PeerReadIndex:     shortRoute(leaderDirect, sideEffectFree),
	identity.PeerKeepFiles:     longRoute(anyVoter, sideEffectFree),
	identity.PeerCountFiles:    shortRoute(anyVoter, sideEffectFree),
	identity.PeerNoteFetched:   shortRoute(leaderDirect, sideEffectFree),
	identity.PeerGossipKey:     shortRoute(anyNode, sideEffectFree),
	identity.PeerReport:        {target: leaderForwarded, class: classReport, bodyBytesMax: reportBodyMax, timeout: smallTimeout, safety: sideEffectFree},

	identity.WorkerSession: streamRoute(leaderDirect, peerProofBodyMax+journalBytesMax, unrepeatable),

	identity.HealthCheck: shortRoute(anyNode, sideEffectFree),
	identity.HealthWatch: streamRoute(anyNode, smallBodyMax, sideEffectFree),
})

// awaitsUpgrade reports whether a call is refused while Config.Upgraded returns an error. That holds for every change,
// except those with which an operator brings the voters together, or removes a voter that will not return.
func (r *route) awaitsUpgrade() bool {
	switch r.action {
	case identity.ClusterRemove, identity.ClusterTransferLeadership, identity.ClusterTakeIssuer, identity.PeerAdmitOperator,
		identity.ControlApprove, identity.ControlReject:
		return false
	}
	return r.safety.mutates()
}

// movesFiles reports whether the handler may wait for a file that it sends to other voters, or fetches from them.
func (r *route) movesFiles() bool { return r.class == classLarge || r.readsRecent }

// routesByPath sets the action of each route, and indexes the routes by their URL paths.
func routesByPath(rows map[identity.Action]route) map[string]*route {
	table := make(map[string]*route, len(rows))
	for action, r := range rows {
		r.action = action
		table[string(action)] = &r
	}
	return table
}

// Routes lists the paths of all routes.
func Routes() []string {
	var list []string
	for path := range routes {
		list = append(list, path)
	}
	slices.Sort(list)
	return list
}

// protoFiles are the files whose services are served.
var protoFiles = []protoreflect.FileDescriptor{
	rppv1.File_rpp_v1_jobs_proto,
	rppv1.File_rpp_v1_cluster_proto,
	rppv1.File_rpp_v1_circuits_proto,
	rppv1.File_rpp_v1_aggregates_proto,
	rppv1.File_rpp_v1_tenants_proto,
	rppv1.File_rpp_v1_incidents_proto,
	rppv1.File_rpp_v1_control_proto,
	rppv1.File_rpp_v1_audit_proto,
	rppv1.File_rpp_v1_capacity_proto,
	internalv1.File_rpp_internal_v1_internal_proto,
}

// checkRoutes returns an error if a procedure of protoFiles has no route.
func checkRoutes() error {
	for _, file := range protoFiles {
		for i := range file.Services().Len() {
			service := file.Services().Get(i)
			for j := range service.Methods().Len() {
				path := fmt.Sprintf("/%s/%s", service.FullName(), service.Methods().Get(j).Name())
				if routes[path] == nil {
					return fmt.Errorf("api: %s has no route", path)
				}
			}
		}
	}
	return nil
}
